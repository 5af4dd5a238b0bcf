#pragma once

#include <optional>
#include <span>
#include <vector>

#include "harness/system.h"

namespace clew {

// Asks the running nodes of the leading role at once. In the order of all nodes; empty for one that
// did not respond, or was not asked.
std::vector<std::optional<Leadership>> leader_claims(Cluster& cluster, HasPrimary& system,
                                                     Deadline deadline);
std::vector<std::optional<Leadership>> leader_claims(Cluster& cluster, HasPrimary& system,
                                                     std::span<const Node> asked,
                                                     const std::string& group, Deadline deadline);

}  // namespace clew
