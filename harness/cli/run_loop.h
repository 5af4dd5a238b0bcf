#pragma once

#include <csignal>
#include <cstdint>
#include <functional>
#include <mutex>
#include <optional>
#include <stop_token>

#include "harness/cli/interrupts.h"
#include "harness/clock.h"
#include "reports/results/run_record.h"

namespace clew {

// The loop of each command that makes many runs. It has the budget, the jobs and the signals, and
// the command supplies a planner that chooses each run. Make it while the process has one thread.
class RunLoop {
 public:
  // One run that a planner wants. Only `start` runs beside other jobs, so it must touch nothing
  // that the planner changes.
  struct Turn {
    std::function<RunRecord()> start{};
    std::function<void(const RunRecord&)> learn{};
  };
  // Nothing if it has no run for now. With none under way, that ends the loop.
  using Planner = std::function<std::optional<Turn>()>;

  struct Limits {
    unsigned jobs = 1;
    Deadline end = Deadline::max();  // No turn begins after it, or after a signal,
    bool saves_results = false;      // unless the turns only save what has been found.
  };

  explicit RunLoop(Deadline end_of_budget = Deadline::max());
  ~RunLoop();
  RunLoop(const RunLoop&) = delete;
  RunLoop& operator=(const RunLoop&) = delete;

  // Makes runs until the planner has no more, or anything throws, which is passed on. Meanwhile the
  // calling thread calls `on_tick` a few times a second. Without that, a single job runs in this
  // thread.
  void run(const Limits& limits, const Planner& planner, const std::function<void()>& on_tick = {});

  // Returns the exit code of `body`, which runs in a copy of this process and gets its signals. At
  // `limit` it is interrupted, and then killed: nothing is returned unless it found a violation.
  // Call it from the thread that made the loop.
  std::optional<int> in_child(const std::function<int()>& body, Nanos limit,
                              Nanos time_to_save = std::chrono::minutes(1));

  Deadline end_of_budget() const { return end_; }
  bool has_time_for(Nanos length) const { return length <= left(end_); }

  std::stop_token stop() const { return interrupts_->load(); }        // At the first signal.
  std::stop_token abandon() const { return interrupts_->judging(); }  // At the second.
  int interrupt() const { return interrupts_->exit_code(); }          // 0, 130 or 143.

 private:
  const Deadline end_;
  sigset_t signals_before_{};
  std::optional<Interrupts> interrupts_;
};

// What `--jobs asked` means. By default, runs in real time do not compete for the processors.
unsigned jobs_for(unsigned asked, bool is_simulated);

}  // namespace clew
