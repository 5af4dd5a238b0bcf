#pragma once

#include <optional>
#include <vector>

#include "harness/system.h"

namespace clew {

// Asks all running nodes at once. In the order of the nodes; empty for one that did not respond.
std::vector<std::optional<Leadership>> leader_claims(Cluster& cluster, HasPrimary& system,
                                                     Deadline deadline);

}  // namespace clew
