#include "harness/campaigns/explore/scenario_deck.h"

#include <algorithm>

#include "harness/campaigns/explore/tuning.h"
#include "nemesis/planner/scenario_profile.h"
#include "nemesis/schedule/scenarios.h"

namespace clew::explore {

ScenarioDeck::Hand ScenarioDeck::deal(Rng& rng) {
  if (left_.empty()) {
    left_ = all_;
    rng.shuffle(left_);
    std::stable_partition(left_.begin(), left_.end(),
                          [](const auto& it) { return scenario_traits(it).tests.empty(); });
  }
  Hand hand{.elections = tuning::calibration};
  for (; !left_.empty() && hand.names.size() < tuning::scenarios_in_run; left_.pop_back()) {
    const std::string& name = hand.names.emplace_back(left_.back());
    const ScenarioProfile profile = scenario_profile(name);
    hand.elections += tuning::between_rounds + profile.length_in_elections();
  }
  return hand;
}

}  // namespace clew::explore
