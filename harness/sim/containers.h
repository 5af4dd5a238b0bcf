#pragma once

#include <string>

#include "harness/node/container/container_roots.h"
#include "harness/node/container/in_root.h"

// Guests that run in images. Their roots are mounted in the supervisor's own namespace.
namespace clew::sim {

LocalRoots& supervisor_roots();

// In the harness: from now on the supervisor mounts its containers.
void use_supervisor_roots();

// An absolute path of a guest in that root, as the supervisor can use it. One in /proc keeps its
// form. Throws CallError.
std::string path_outside_root(const ContainerRoot& root, const std::string& path, LastLink last);

// These take a path of the supervisor's, without links. One that is in no container stays as it is.
std::string path_in_container(const std::string& path);   // As that container names it.
std::string path_behind_mounts(const std::string& path);  // See ContainerRoot::behind_mounts().
std::string path_in_image(const std::string& path);       // Unless the container has changed it.

}  // namespace clew::sim
