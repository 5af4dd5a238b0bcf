#pragma once

#include <cstdint>

#include "harness/clock.h"

namespace clew::sim {

// Virtual time counts from the boot of the simulated machines, which is always on the same day.
inline constexpr Nanos boot_date = std::chrono::seconds(1'800'000'000);  // 2027-01-15 08:00 UTC
inline constexpr Nanos forever = Nanos::max();

// What a seed decides about the simulated machines.
struct World {
  int processors = 1;
  Nanos link_latency{}, fsync_latency{};  // The least; each takes up to twice as long.
  Nanos timer_slack{};                    // Sleeps end on the next multiple of this.
  double switch_chance = 0;               // That a system call lets another thread run.
  bool slows_polling = false;             // Threads that only poll wake less often.

  static World draw(std::uint64_t seed);
  World with_true_timers() const;
};

}  // namespace clew::sim
