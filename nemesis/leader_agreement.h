#pragma once

#include <stop_token>

#include "harness/system.h"

namespace clew {

// Until all nodes that respond within `timeout` name the same leader. False if the deadline or a
// stop came first.
bool await_same_leader(Cluster& cluster, HasPrimary& system, Nanos timeout, Deadline deadline,
                       const std::stop_token& stop);

}  // namespace clew
