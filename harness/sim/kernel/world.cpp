#include "harness/sim/kernel/world.h"

#include <vector>

#include "harness/rng.h"

namespace clew::sim {

// More processors and exact timers make runtimes poll more, so they are the rarer choices.
World World::draw(std::uint64_t seed) {
  using Micros = std::chrono::microseconds;
  Rng rng = Rng::stream(seed, "simulated world");
  return {.processors = rng.pick(std::vector{1, 1, 1, 1, 2, 4}),
          .link_latency = Micros(rng.pick(std::vector{50, 100, 200, 500})),
          .fsync_latency = Micros(rng.pick(std::vector{100, 300, 500, 1000})),
          .timer_slack = Micros(rng.pick(std::vector{250, 1000, 2000, 4000})),
          .switch_chance = rng.pick(std::vector{0.02, 0.1, 0.25, 0.5})};
}

}  // namespace clew::sim
