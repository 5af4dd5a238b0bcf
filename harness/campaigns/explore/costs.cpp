#include "harness/campaigns/explore/costs.h"

#include <algorithm>

#include "harness/campaigns/explore/tuning.h"

namespace clew::explore {

void Costs::see(const RunPlan& plan, const RunRecord& run) {
  if (!run.results) return;
  start_ = std::min(start_, run.start_cost);
  Nanos played = std::chrono::seconds(1);
  for (const FaultRecord& step : plan.schedule)
    if (step.planned > played &&
        std::ranges::count(run.results->faults, step.id, &FaultRecord::id) > 0)
      played = step.planned;
  // A short run says little, since servers get quicker as they warm up. That costs as much again as
  // their start.
  if (2 * run.took > longest_run_)
    pace_ = 1.0 * std::max(run.took / 4, run.took - 2 * start_ * std::ssize(run.results->nodes)) /
            played;
  longest_run_ = std::max(longest_run_, run.took);
}

bool Costs::has_costly_starts() const { return start_ != never && start_ >= tuning::costly_start; }

// A run far longer than all before it would be taken for one that hangs.
Nanos Costs::length_within(Nanos time_left) const {
  const Nanos time = std::min({tuning::starts_in_a_run * start_, Nanos(tuning::longest_costly_run),
                               3 * longest_run_, time_left * 4 / 5 - 4 * start_});
  return std::chrono::ceil<std::chrono::seconds>(std::max(time, Nanos{1}) / pace_);
}

}  // namespace clew::explore
