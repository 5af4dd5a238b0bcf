#include "harness/sim/kernel/world.h"

#include <vector>

#include "harness/rng.h"

namespace clew::sim {

// More processors and exact timers make runtimes poll more. They show other races between threads,
// but at twice the cost, so most worlds are cheap.
World World::draw(std::uint64_t seed) {
  using Micros = std::chrono::microseconds;
  Rng rng = Rng::stream(seed, "simulated world");
  const bool is_cheap = rng.chance(0.85);
  return {.processors = is_cheap ? 1 : rng.pick(std::vector{1, 2, 2, 4}),
          .link_latency = Micros(rng.pick(std::vector{50, 100, 200, 500})),
          .fsync_latency = Micros(rng.pick(std::vector{100, 300, 500, 1000})),
          .timer_slack = Micros(is_cheap ? 4000 : rng.pick(std::vector{250, 1000, 2000})),
          .switch_chance = rng.pick(std::vector{0.02, 0.1, 0.25, 0.5}),
          .slows_polling = is_cheap};
}

World World::with_true_timers() const {
  World world = *this;
  world.timer_slack = std::chrono::microseconds(50);  // That of Linux.
  world.slows_polling = false;
  return world;
}

}  // namespace clew::sim
