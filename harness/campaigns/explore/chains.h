#pragma once

#include <cstdint>
#include <vector>

#include "harness/campaigns/explore/palette.h"
#include "harness/rng.h"

namespace clew::explore {

// A random schedule for a run of `length`. It is made of chains: a fault on the clock, and a few
// that each wait for an event after the one before. A scenario is a chain too. At the end, nodes
// that have crashed restart once more.
std::vector<FaultRecord> draw_chains(const Palette& palette, Nanos election, Nanos length,
                                     std::uint64_t seed);

// The chains of `earlier` that begin before `moment`, and new ones from then on.
std::vector<FaultRecord> redraw_chains(std::vector<FaultRecord> earlier, Nanos moment,
                                       const Palette& palette, Nanos election, Nanos length,
                                       std::uint64_t seed);

// The number in its id, which the faults of a chain share: 3 for "kill#3b".
int chain_of(const FaultRecord& fault);

double log_uniform(double low, double high, Rng& rng);
// So many elections, to three digits: people read schedules.
Nanos in_elections(double count, Nanos election);

}  // namespace clew::explore
