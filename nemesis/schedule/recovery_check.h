#pragma once

#include <string>
#include <vector>

#include "harness/fault_record.h"

namespace clew {

// One of two bare majorities, which together need every node. They find a node that has not
// recovered from the round before, which the next election or restart would cure unseen.
FaultRecord recovery_check(int number, bool is_second, Nanos start);

inline constexpr const char* why_no_recovery_check =
    "the fault quorum cannot be used here, or the system may lose acknowledged writes";

// Whether one of its steps demands as much of a node as such a check.
bool has_bare_majority(const std::string& scenario);

// Whether a node has restarted, joined or fallen far behind in this round.
bool needs_recovery_check(const std::vector<FaultRecord>& round);

}  // namespace clew
