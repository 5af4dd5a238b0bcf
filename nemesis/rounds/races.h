#pragma once

#include <cstdint>

#include "nemesis/rounds/draft.h"

namespace clew::rounds {

// Deals out the slices of a server's code, so that few rounds stall at each place once.
// Independent draws would leave some out for long.
class SliceDeck {
 public:
  explicit SliceDeck(std::uint64_t seed);

  // A round of short stalls wherever the load goes. Returns its length.
  Nanos draw_contention(Draft& draft);
  // Throughout a round of that length, long stalls in the code that its faults lead to.
  void add_rare_stalls(Draft& draft, Nanos length);

 private:
  std::uint64_t hot_, rare_;
};

}  // namespace clew::rounds
