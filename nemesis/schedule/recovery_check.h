#pragma once

#include <string>
#include <vector>

#include "harness/fault_record.h"

namespace clew {

// One of two bare majorities, which together need every node. They find a node that has not
// recovered from the round before, which the next election or restart would cure unseen.
FaultRecord recovery_check(int number, bool is_second, Nanos start);

// Whether one of its steps is a bare majority, which gives a node a limited time to start.
bool needs_quick_restarts(const std::string& scenario);

// Whether a node has restarted, joined or fallen far behind in this round.
bool needs_recovery_check(const std::vector<FaultRecord>& round);

}  // namespace clew
