#include "harness/campaigns/launcher/workers.h"

#include <sched.h>

#include <exception>
#include <thread>
#include <vector>

namespace clew {
namespace {

constexpr std::chrono::milliseconds worker_tick(250);

}  // namespace

unsigned usable_cores() {
  cpu_set_t cores{};
  return ::sched_getaffinity(0, sizeof cores, &cores) == 0
             ? static_cast<unsigned>(CPU_COUNT(&cores))
             : 1;
}

void TrialWorkers::run(unsigned count, const std::function<bool(Lock&)>& step,
                       const std::function<void()>& on_tick) {
  std::exception_ptr error;
  unsigned running = count;
  std::vector<std::jthread> threads;
  threads.reserve(count);
  for (unsigned i = 0; i < count; ++i)
    threads.emplace_back([&](const std::stop_token& stop) {
      Lock lock(mutex_);
      try {
        while (!error && !stop.stop_requested() && step(lock)) {}
      } catch (...) {
        if (!lock) lock.lock();
        if (!error) error = std::current_exception();
      }
      --running;
      changed_.notify_all();
    });
  Lock lock(mutex_);
  do {
    changed_.wait_for(lock, worker_tick, [&] { return running == 0; });
    if (on_tick) on_tick();
  } while (running > 0);
  if (error) std::rethrow_exception(error);
}

void TrialWorkers::pause(Lock& lock) { changed_.wait_for(lock, worker_tick); }

}  // namespace clew
