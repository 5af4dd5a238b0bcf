#pragma once

#include <stop_token>
#include <string>
#include <vector>

#include "harness/checks/probe.h"
#include "harness/fault_record.h"
#include "harness/run/live_service.h"
#include "harness/run/load_controller.h"
#include "harness/system.h"

namespace clew {

// Waits until the healed cluster is ready; "", or why it is not. A server that exits is started
// again for all of the time, as by a supervisor: only then may the rejoin check blame it.
std::string await_recovery(Cluster& cluster, System& system, const std::vector<FaultRecord>& faults,
                           const std::stop_token& stop, Nanos patience = std::chrono::seconds(35));

// How long a restart takes, judging by the cluster's `start`; zero if the system is not slow.
Nanos slow_restart_time(const System& system, Nanos start);

// A fault that strikes while a slow system recovers finds no write to lose, and keeps it down for
// the rest of the run. So this waits, and meanwhile does what its manual asks of an operator.
void await_slow_system(LiveRun& run, const LoadController& load, Nanos restart,
                       const std::stop_token& stop);

// The next fault might cure a node that does not serve. So it waits until that is decided.
void await_failing_nodes(const LiveRun& run, const LiveService& service,
                         const std::stop_token& stop);

}  // namespace clew
