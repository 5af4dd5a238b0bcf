#pragma once

#include <functional>
#include <string>

#include "harness/cluster.h"

namespace clew {

// Looks again and again until `obstacle` finds none, "". Throws EnvironmentError at the deadline,
// with the last one; or as soon as a server has ended, with its name and where its log is.
// An obstacle that reports a protocol error ends the wait at once.
void await_readiness(const Cluster& cluster, const std::string& system, Deadline deadline,
                     const std::function<std::string()>& obstacle);

// Ever longer, so that probes cannot keep a server from starting an election.
void pause_between_probes(Deadline began, Deadline deadline);

}  // namespace clew
