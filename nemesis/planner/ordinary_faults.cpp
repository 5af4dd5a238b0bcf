#include "nemesis/planner/ordinary_faults.h"

#include <algorithm>

#include "harness/fault_effects.h"
#include "harness/fault_state/round_step.h"
#include "nemesis/rounds/tuning.h"

namespace clew {

OrdinaryFaults::OrdinaryFaults(const std::vector<FaultRecord>& schedule, const PlannerSetting& run)
    : time_scale_(run.time_scale), interval_(std::max<std::size_t>(run.scenarios.size() / 2, 1)) {
  for (const FaultRecord& fault : schedule) {
    if (!round_of(fault).empty() || effects_of(fault).upgrades) continue;
    faults_.push_back(fault);
    missing_.insert(fault.fault);
  }
}

Nanos OrdinaryFaults::draw(rounds::Draft& draft) {
  if (faults_.empty() || draft.end - draft.start < rounds::tuning::shortest_round * time_scale_)
    return {};
  const bool is_urgent = draft.available.are_faults_named && !missing_.empty();
  if (passed_turns_++ < (is_urgent ? 1 : interval_)) return {};
  passed_turns_ = 0;
  const Nanos start = faults_.front().planned;
  Nanos end{};
  for (; !faults_.empty() && faults_.front().planned - start <= end; faults_.pop_front()) {
    FaultRecord& fault = draft.steps.emplace_back(faults_.front());
    fault.planned -= start;
    fault.planned_heal -= start;
    end = std::max(end, fault.planned_heal);
    scale_times(fault, {}, time_scale_);
  }
  return std::chrono::round<Nanos>(end * time_scale_);
}

void OrdinaryFaults::learn(const std::vector<FaultRecord>& /*drawn*/,
                           const rounds::Played& played) {
  for (const FaultRecord& step : played.steps)
    if (step.verified) missing_.erase(step.fault);
}

}  // namespace clew
