#pragma once

#include <deque>
#include <filesystem>
#include <functional>
#include <stop_token>
#include <string>

#include "harness/cli/simulated/simulated_run.h"
#include "reports/results/results.h"

namespace clew {

// Finds out whether a simulated failure depends on coarse timers. Other timers give another run, in
// which a race may not come back, so one pass says little. The timers are blamed only if each of
// three runs fails with them, and none of eight without.
class TimerCheck {
 public:
  using Judge = std::function<Results(const std::filesystem::path& folder, Recorded recorded)>;
  struct Answer {
    std::string sentence{};      // Empty if the timers were not coarse.
    bool blames_timers = false;  // Never for a safety violation.
  };

  // Forks, as SimulatedRun does. Its runs use `folder`, and remove it.
  TimerCheck(const TestArguments& test, System& system, const RunSpec& spec,
             std::filesystem::path folder);

  Answer run(const Results& failure, const Judge& judge, const std::stop_token& stop);

 private:
  Results try_next(const Judge& judge, const std::stop_token& stop);

  const std::filesystem::path folder_;
  std::deque<SimulatedRun> runs_{};  // With true and with coarse timers in turn, then true.
  std::size_t next_ = 0;
};

}  // namespace clew
