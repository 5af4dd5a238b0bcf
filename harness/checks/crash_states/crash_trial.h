#pragma once

#include <string>
#include <vector>

#include "harness/checks/crash_states/record.h"
#include "harness/fault_record.h"
#include "harness/lab/node_copy.h"

namespace clew {

// Whether a fault has begun to remove or upgrade a node, and has not yet recorded which.
bool is_replacing_some_node(const std::vector<FaultRecord>& faults);

// Whether `node`, with its present command, must start from the data that it had at `time`.
bool must_start_from(const std::string& node, Nanos time, const std::vector<FaultRecord>& faults);

// When a fault last began that may have emptied the disk of `node`, up to `time`; 0 if none did.
Nanos last_emptied(const std::string& node, Nanos time, const std::vector<FaultRecord>& faults);

struct CrashExperiment {
  NodeCopy& copy;
  const CrashState& state;  // Its chosen one.
  const std::vector<Service>& services;
  const System& system;
  bool yields = false;  // See IsolatedServer.
};

// Leaves the trial's time unset, and gives `log` what a server printed that failed.
CrashTrial try_crash_state(CrashExperiment experiment, std::string& log,
                           const std::stop_token& stop);

}  // namespace clew
