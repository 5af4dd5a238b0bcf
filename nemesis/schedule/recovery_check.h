#pragma once

#include <string>
#include <vector>

#include "harness/fault_record.h"

namespace clew {

// One of two bare majorities, which together need every node. They find a node that has not
// recovered from the round before, which the next election or restart would cure unseen.
FaultRecord recovery_check(int number, bool is_second, Nanos start);
bool is_recovery_check(const FaultRecord& step);

inline constexpr const char* why_no_recovery_check =
    "the fault quorum cannot be used here, or the system may lose acknowledged writes";

// Whether this step asks as much of a node as a recovery check does.
bool demands_recovery(const FaultRecord& step);

// Those of `playable` that a run plays. Without recovery checks, it leaves out the scenarios that
// demand as much of a node, and keeps the simpler ones that they would replace.
std::vector<std::string> scenarios_to_play(std::vector<std::string> playable, bool checks_recovery);

// Whether a node has restarted, joined or fallen far behind in this round.
bool needs_recovery_check(const std::vector<FaultRecord>& round);

}  // namespace clew
