#pragma once

#include <string>
#include <vector>

#include "harness/fault_record.h"

namespace clew {

// Two ways to make a follower need a snapshot. Both change a scenario whose step "away" keeps a
// node away while a later one floods the leader.

// The node stays away `factor` times as long.
void lengthen_absence(std::vector<FaultRecord>& faults, int factor);

// The node stays away until the leader has taken a snapshot, restarted and been elected again. See
// SystemFacts::drops_log_on_restart.
void restart_leader_in_absence(std::vector<FaultRecord>& faults, const std::string& round);

}  // namespace clew
