#pragma once

#include <string>
#include <utility>
#include <vector>

#include "harness/cli/options/test_arguments.h"
#include "harness/system.h"
#include "harness/systems/images/image.h"

namespace clew {

std::vector<const Image*> images_of(const System& system);  // After prepare().

// Who hears how far prepare() is with its servers and images.
void print_fetches_of(System& system);

// Throws where the system has images, and this kind of cluster cannot run them.
void need_cluster_for_images(const TestArguments& test, const System& system);

// A run records each image in its environment, as "NAME DIGEST (id DIGEST)".
using EnvironmentFacts = std::vector<std::pair<std::string, std::string>>;
void add_image_facts(EnvironmentFacts& facts, const System& system);
std::vector<std::string> images_in(const EnvironmentFacts& facts);

// A sentence for each of those that the prepared system does not have now.
std::vector<std::string> changed_images(const std::vector<std::string>& recorded,
                                        const System& system);

}  // namespace clew
