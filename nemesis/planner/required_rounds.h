#pragma once

#include <string>
#include <vector>

#include "harness/fault_state/required_rounds.h"
#include "nemesis/schedule/schedule.h"

namespace clew {

// Scenarios heal their faults long before a liveness check could fail. These rounds keep theirs in
// force until writes succeed, so that a pass says something about failover and wall clocks.
struct RequiredRounds {
  using Round = std::vector<FaultRecord>;  // Its times count from its start.

  std::vector<FaultSpec> asked{};  // A fault that is not among them, or has a target, is left out.
  std::vector<std::string> targets{};  // See failover_targets().
  // Of a system with groups, the nodes that lead them. A fault on each meets every group's leader.
  std::vector<std::string> group_leaders{};
  bool has_leader = false;
  Nanos longest_outage = progress_limit;  // That the liveness check allows.
  Nanos election{};                       // Zero if it is not known.
  int writes = 1;                         // So many end a fault.

  bool tests_failover(const std::string& fault) const;
  FaultRecord failover_step(const std::string& id, const std::string& fault,
                            const std::string& target) const;

  // A pause, a cut and a kill of each target; clock jumps; and a cut with a clock that goes back.
  // Also a cut and a kill of each of `group_leaders`.
  std::vector<Round> all() const;
};

// Whether a slow system must have this round even after its time. The others would be too many.
bool is_worth_overtime(const RequiredRounds::Round& round);

}  // namespace clew
