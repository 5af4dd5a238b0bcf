#pragma once

#include <vector>

#include "checkers/verdict.h"
#include "harness/fault_record.h"
#include "harness/records/server_exit.h"

namespace clew {

inline constexpr const char* crashed_anomaly = "crashed";

// Whether one of the faults up to then may end a correct server.
bool is_explained(const ServerExit& exit, const std::vector<FaultRecord>& faults);

// Unknown for a crash whose only explanation was healed long before.
Outcome outcome_of(const ServerExit& exit, const std::vector<FaultRecord>& faults);

}  // namespace clew
