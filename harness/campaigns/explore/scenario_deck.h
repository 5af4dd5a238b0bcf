#pragma once

#include <string>
#include <vector>

#include "harness/clock.h"
#include "harness/rng.h"

namespace clew::explore {

// Deals scenarios to steered runs, each once before any comes again. Those that test a rule of
// consensus come first.
class ScenarioDeck {
 public:
  struct Hand {
    std::vector<std::string> names{};
    double elections = 0;  // About how long they take.
  };

  explicit ScenarioDeck(std::vector<std::string> names = {}) : all_(std::move(names)) {}
  bool is_empty() const { return all_.empty(); }
  Hand deal(Rng& rng);

 private:
  std::vector<std::string> all_, left_{};
};

}  // namespace clew::explore
