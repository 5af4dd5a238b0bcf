#pragma once

#include <vector>

#include "checkers/verdict.h"
#include "harness/fault_record.h"
#include "harness/store/server_exits.h"

namespace clew {

// Such as by SIGSEGV or SIGABRT. A plain exit may be how a correct server asks for a restart.
bool is_crash(const ServerExit& exit);

// Whether one of the faults up to then may end a correct server.
bool is_explained(const ServerExit& exit, const std::vector<FaultRecord>& faults);

// Unknown for a crash whose only explanation was healed long before.
Outcome outcome_of(const ServerExit& exit, const std::vector<FaultRecord>& faults);

}  // namespace clew
