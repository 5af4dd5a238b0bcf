#include "harness/run/cpu_wait_watch.h"

#include <cstdint>
#include <fstream>
#include <utility>

#include "harness/store/cpu_wait.h"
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

CpuWaitWatch::CpuWaitWatch(const std::filesystem::path& file, std::function<Nanos()> now)
    : thread_([file, now = std::move(now)](const std::stop_token& stop) {
        std::ofstream out(file, std::ios::binary | std::ios::app);
        while (out) {
          const CpuWait wait = measure_cpu_wait(now, stop);
          if (stop.stop_requested()) return;
          out << cpu_wait_line(wait) << std::flush;
        }
      }) {}

}  // namespace clew
