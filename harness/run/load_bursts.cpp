#include "harness/run/load_bursts.h"

#include <algorithm>
#include <cmath>

namespace clew {
namespace {

constexpr int requests_in_burst = 2;  // Such as a write, and a read that may miss it.
// Before each of them, on a log scale: from less than a round trip to many.
constexpr double shortest_pause_ns = 1e5, longest_pause_ns = 1e8;

Nanos pause_in_burst(Rng& rng) {
  return Nanos(
      std::llround(shortest_pause_ns * std::pow(longest_pause_ns / shortest_pause_ns, rng.unit())));
}

}  // namespace

bool LoadBursts::see_change(Nanos now) {
  const std::lock_guard lock(mutex_);
  if (!least_gap_ || (last_burst_ && now < *last_burst_ + *least_gap_)) return false;
  last_burst_ = free_slot_ = now;
  for (auto& [worker, turn] : turns_) turn = {.burst_left = requests_in_burst};
  return true;
}

Next LoadBursts::next(Generator& load, double rate, const Context& context) {
  const std::lock_guard lock(mutex_);
  Turn& turn = turns_[context.worker];
  if (!turn.due && turn.burst_left > 0) {
    --turn.burst_left;
    turn.due = context.now + pause_in_burst(context.rng);
  } else if (!turn.due) {
    turn.due = std::max(free_slot_, context.now);
    free_slot_ = *turn.due + Nanos(std::llround(context.rng.unit() * 2e9 / rate));
  }
  if (context.now < *turn.due) return Wait{*turn.due};
  Next next = load.next(context);
  if (std::holds_alternative<Op>(next)) turn.due.reset();
  return next;
}

}  // namespace clew
