#pragma once

#include <condition_variable>
#include <functional>
#include <mutex>

namespace clew {

unsigned usable_cores();

// Threads that each launch one run at a time. They hold one lock, except during a run.
class TrialWorkers {
 public:
  using Lock = std::unique_lock<std::mutex>;

  // Each thread calls `step` until it returns false or any has thrown, which is passed on.
  // Meanwhile the calling thread calls `on_tick` a few times a second.
  void run(unsigned count, const std::function<bool(Lock&)>& step,
           const std::function<void()>& on_tick = {});

  // For a moment, while other threads finish their runs.
  void pause(Lock& lock);

 private:
  std::mutex mutex_;
  std::condition_variable changed_;
};

}  // namespace clew
