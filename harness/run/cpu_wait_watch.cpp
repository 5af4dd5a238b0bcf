#include "harness/run/cpu_wait_watch.h"

#include <cstdint>
#include <utility>

#include "harness/util/polling.h"

namespace clew {
namespace {

constexpr Nanos probe_sleep = std::chrono::milliseconds(20);
constexpr Nanos probe_stretch = std::chrono::seconds(1);

CpuWait measure_cpu_wait(const std::function<Nanos()>& now, const std::stop_token& stop) {
  const Nanos from = now();
  std::int64_t sleeps = 0;
  do { ++sleeps; } while (sleep_for(routine(probe_sleep), stop) && now() < from + probe_stretch);
  const Nanos to = now();
  return {.from = from, .to = to, .mean = (to - from) / sleeps - routine(probe_sleep)};
}

}  // namespace

std::jthread watch_cpu_waits(std::function<Nanos()> now,
                             std::function<void(const CpuWait&)> report) {
  return std::jthread(
      [now = std::move(now), report = std::move(report)](const std::stop_token& stop) {
        while (!stop.stop_requested())
          if (const CpuWait wait = measure_cpu_wait(now, stop); !stop.stop_requested())
            report(wait);
      });
}

}  // namespace clew
