#pragma once

#include <stop_token>
#include <string>
#include <vector>

#include "harness/fault_record.h"
#include "harness/system.h"

namespace clew {

// Waits until the healed cluster is ready; "", or why it is not. A server that exits is started
// again for all of the time, as by a supervisor: only then may the rejoin check blame it.
std::string await_recovery(Cluster& cluster, System& system, const std::vector<FaultRecord>& faults,
                           const std::stop_token& stop, Nanos patience = std::chrono::seconds(35));

}  // namespace clew
