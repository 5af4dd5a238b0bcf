#include "harness/analysis/history_follower.h"

#include <algorithm>
#include <exception>
#include <utility>

#include "harness/util/heap.h"

namespace clew {
namespace {

// Often, so that the work comes in portions too small to disturb the cluster.
constexpr Nanos follow_interval = std::chrono::milliseconds(200);
// Otherwise each thread keeps the most memory that it ever had, and over hours these peaks add up.
constexpr unsigned waits_between_trims = 50;

}  // namespace

HistoryFollower::HistoryFollower(EventFile file, std::unique_ptr<Workload> workload,
                                 Nanos time_limit, std::uintmax_t long_from)
    : workload_(std::move(workload)),
      thread_([=, this, file = std::move(file)](const std::stop_token& ended) {
        follow(file, time_limit, long_from, ended);
      }) {}

void HistoryFollower::follow(EventFile file, Nanos time_limit, std::uintmax_t long_from,
                             const std::stop_token& ended) try {
  const auto begin = Clock::now();
  while (history_text_bytes(file.path) < long_from)
    if (!sleep_for(follow_interval, ended)) return;
  const Nanos passed = std::max<Nanos>(Clock::now() - begin, follow_interval);
  // After the end the file is read once more: it may have grown during the last wait.
  file.await_more = [&ended, is_last = false, waits = 0U]() mutable {
    if (waits++ % waits_between_trims == 0) trim_heap();
    return !std::exchange(is_last, !sleep_for(follow_interval, ended));
  };
  pass_ = read_growing_run(
      file, *workload_,
      {.expected_bytes = long_from * static_cast<std::uintmax_t>(time_limit / passed + 1)});
} catch (const std::exception&) {
  pass_ = nullptr;
}  // The analysis meets it again, and reports it.

std::shared_ptr<RunPass> HistoryFollower::finish() {
  thread_ = {};
  return std::move(pass_);
}

}  // namespace clew
