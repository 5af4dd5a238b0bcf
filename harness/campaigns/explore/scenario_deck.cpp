#include "harness/campaigns/explore/scenario_deck.h"

#include <algorithm>

#include "nemesis/schedule/scenarios.h"

namespace clew::explore {

std::string ScenarioDeck::deal(std::vector<std::string> playable, Rng& rng) {
  for (const std::string& name : playable)
    if (!ranks_.contains(name)) ranks_[name] = scenario_traits(name).tests.empty() ? 1 : 0;
  rng.shuffle(playable);
  const std::string& next =
      *std::ranges::min_element(playable, {}, [this](const auto& it) { return ranks_.at(it); });
  ranks_[next] += 2;
  return next;
}

}  // namespace clew::explore
