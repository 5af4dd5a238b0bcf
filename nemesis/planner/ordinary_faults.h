#pragma once

#include <cstddef>
#include <deque>
#include <set>
#include <string>
#include <vector>

#include "nemesis/planner/adaptation.h"
#include "nemesis/rounds/source.h"

namespace clew {

// The faults that a test plays between its scenarios. Those that overlap are one round. They have
// about as many turns as two scenarios, and every second turn while a named fault is missing.
class OrdinaryFaults final : public rounds::Source {
 public:
  // Takes those of `schedule` that are no upgrades and in no round.
  OrdinaryFaults(const std::vector<FaultRecord>& schedule, const PlannerSetting& run);

  Nanos draw(rounds::Draft& draft) override;  // None unless one is due.
  void learn(const std::vector<FaultRecord>& drawn, const rounds::Played& played) override;

  void hurry() { passed_turns_ = interval_; }  // The next one is due.

 private:
  std::deque<FaultRecord> faults_{};
  std::set<std::string> missing_{};  // The faults that have not taken effect in any round.
  double time_scale_;
  std::size_t interval_, passed_turns_ = 0;
};

}  // namespace clew
