#pragma once

#include <cstdint>
#include <memory>
#include <stop_token>
#include <thread>

#include "harness/analysis/run_pass.h"

namespace clew {

// Once a run's history is long, reads it as it grows, so that less is left to do after the load.
class HistoryFollower {
 public:
  // `workload` is the follower's own, as the run changes the one that it plays.
  HistoryFollower(EventFile file, std::unique_ptr<Workload> workload, Nanos time_limit,
                  std::uintmax_t long_from = long_history_bytes);

  // When the history is complete: for StoredRun::first_pass, while the follower lives. Null if the
  // history is short or could not be followed; the analysis then reads it by itself.
  std::shared_ptr<RunPass> finish();

 private:
  void follow(EventFile file, Nanos time_limit, std::uintmax_t long_from,
              const std::stop_token& ended);

  const std::unique_ptr<Workload> workload_;
  std::shared_ptr<RunPass> pass_;
  std::jthread thread_;  // Last: it ends before the rest goes.
};

}  // namespace clew
