#pragma once

#include <algorithm>

#include "harness/campaigns/minimize/run_plan.h"

namespace clew::testing {

// As if each fault had struck n2, one after the other, and n2 had been elected after the first.
inline FailedPlan played_plan(const RunPlan& plan) {
  using std::chrono::milliseconds;
  FailedPlan failure{plan, plan.schedule};
  Nanos time{};
  for (FaultRecord& fault : failure.played) {
    fault.applied = time = std::max(time + milliseconds(10), fault.planned);
    fault.healing = fault.healed = time + milliseconds(5);
    fault.leader = "n1";
    fault.hit = Value::object({{"nodes", Value::List{"n2"}}});
    if (failure.leaders.empty()) failure.leaders = {{"n2", 2, time + milliseconds(1)}};
  }
  return failure;
}

}  // namespace clew::testing
