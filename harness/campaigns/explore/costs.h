#pragma once

#include "harness/campaigns/launcher/launcher.h"
#include "harness/campaigns/minimize/run_plan.h"

namespace clew::explore {

// What the runs of a search have cost so far.
class Costs {
 public:
  void see(const RunPlan& plan, const RunRecord& run);

  bool has_costly_starts() const;
  // Where starts are costly: the length of a schedule that makes up for the cluster's start, and
  // still ends within `time_left`.
  Nanos length_within(Nanos time_left) const;

 private:
  Nanos start_ = never, longest_run_{};
  double pace_ = 1;  // Real time for each unit of a schedule's time.
};

}  // namespace clew::explore
