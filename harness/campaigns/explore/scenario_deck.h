#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/rng.h"

namespace clew::explore {

// Gives each scenario its turn before any comes again. Those that test a rule come first.
class ScenarioDeck {
 public:
  std::string deal(std::vector<std::string> playable, Rng& rng);

 private:
  std::map<std::string, int> ranks_{};  // The lowest is next.
};

}  // namespace clew::explore
