#pragma once

#include <optional>
#include <stop_token>

#include "harness/system.h"

namespace clew {

// A node that responds and knows no leader, while a majority names the same one.
std::optional<Node> find_leaderless(Cluster& cluster, HasPrimary& system);

// Until the node names a leader or has exited. False if the deadline or a stop came first.
bool await_leader_at(Cluster& cluster, HasPrimary& system, const Node& node, Deadline deadline,
                     const std::stop_token& stop);

}  // namespace clew
