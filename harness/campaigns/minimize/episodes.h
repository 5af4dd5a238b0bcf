#pragma once

#include <functional>
#include <string>
#include <vector>

#include "harness/campaigns/minimize/run_plan.h"

// A failed run is taken apart into episodes, and plans are put together from them.
namespace clew {

// Faults that belong together: one round, or faults that overlap or refer to each other.
struct Episode {
  std::vector<FaultRecord> faults{};  // As planned, with times since its start.
  Nanos start{}, length{};            // As played.
};
using Episodes = std::vector<Episode>;

// Of the faults that were applied before the symptom.
Episodes episodes_of(const FailedPlan& failure);

// Only the faults that `stays` accepts; it also gets the index of their episode. One that waited
// for a dropped fault, or aimed at its nodes, keeps the time and the role that it had in the run.
Episodes keeping(Episodes episodes, const FailedPlan& failure,
                 const std::function<bool(const FaultRecord&, std::size_t)>& stays);

// All of them `times` over, each time with ids of their own.
Episodes repeated_episodes(const Episodes& episodes, int times, bool in_rounds);

// An episode that makes `node` the leader, of `group` if there are several.
Episode electing(const std::string& node, const std::string& group, Nanos length);
bool is_lead_in(const Episode& episode);  // Whether it is such an episode.

// `plan` with these episodes, one after the other, and time for them.
RunPlan with_episodes(RunPlan plan, const Episodes& episodes);

}  // namespace clew
