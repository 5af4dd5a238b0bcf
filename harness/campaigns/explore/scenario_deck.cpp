#include "harness/campaigns/explore/scenario_deck.h"

#include <algorithm>

#include "nemesis/schedule/scenarios.h"

namespace clew::explore {

std::string ScenarioDeck::deal(std::vector<std::string> playable, Rng& rng) {
  for (const std::string& name : playable) {
    ranks_[name].tests_no_rule = scenario_traits(name).tests.empty();
    ++ranks_[name].offered;
  }
  rng.shuffle(playable);
  const std::string& next =
      *std::ranges::min_element(playable, {}, [this](const auto& it) { return ranks_.at(it); });
  ++ranks_[next].dealt;
  return next;
}

}  // namespace clew::explore
