#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/rng.h"

namespace clew::explore {

// Gives each scenario its turn before any comes again. Those that test a rule come first,
// and of those the ones that few runs can play.
class ScenarioDeck {
 public:
  std::string deal(std::vector<std::string> playable, Rng& rng);

 private:
  struct Rank {  // The lowest is next.
    int dealt = 0;
    bool tests_no_rule = false;
    int offered = 0;

    auto operator<=>(const Rank&) const = default;
  };

  std::map<std::string, Rank> ranks_{};
};

}  // namespace clew::explore
