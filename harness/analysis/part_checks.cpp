#include "harness/analysis/part_checks.h"

#include <algorithm>
#include <vector>

#include "checkers/engines/thread_pool.h"
#include "checkers/linearizability/merged_verdict.h"
#include "harness/analysis/run_checker.h"

namespace clew {
namespace {

constexpr unsigned most_parts_at_once = 4;

bool ran_out_of_resources(const Verdict& verdict) {
  return verdict.outcome == Outcome::unknown &&
         std::ranges::any_of(verdict.keys, [](const KeyVerdict& key) {
           return key.cause.is(cause_code::time_limit) || key.cause.is(cause_code::memory_limit);
         });
}

Nanos share_of(Deadline deadline, std::size_t shares) {
  return std::max<Nanos>((deadline - Clock::now()) / static_cast<std::int64_t>(shares), Nanos(1));
}

}  // namespace

bool checks_keys_apart(const Checker& checker) {
  const std::string name = checker.check({}, {}, {}).checker;
  return name == "linearizable" || name == "key-history";
}

Verdict check_parts(const Checker& checker, const HistoryParts& parts, const History& outline,
                    const Results& results, const Limits& limits, const std::stop_token& stop,
                    std::size_t listed_keys) {
  const auto begin = Clock::now();
  const Deadline deadline = begin + std::min<Nanos>(limits.time, std::chrono::hours(24 * 365));
  const auto check = [&](std::size_t part, const Limits& its_limits) {
    return run_checker(checker, History(parts.events(part), outline), results, its_limits, stop);
  };
  Limits alone = limits;
  alone.threads = ThreadPool(limits.threads).threads();
  if (!needs_weaker_models(results)) alone.explaining = {};
  ThreadPool pool(std::min(alone.threads, most_parts_at_once));
  Limits shared = alone;
  shared.threads /= pool.threads();
  shared.memory_bytes /= pool.threads();

  // A hard part must not use up the time of the others: it gets what is left after them.
  MergedVerdict merged(listed_keys, limits.counterexamples);
  std::vector<std::size_t> hard;
  const std::size_t step = std::size_t{4} * pool.threads();
  for (std::size_t first = 0; first < parts.size(); first += step) {
    shared.time = share_of(deadline, parts.size() - first + step);
    std::vector<Verdict> verdicts(std::min(step, parts.size() - first));
    pool.share(verdicts.size(), [&](std::size_t i) { verdicts[i] = check(first + i, shared); });
    for (std::size_t i = 0; i < verdicts.size(); ++i) {
      if (ran_out_of_resources(verdicts[i])) {
        hard.push_back(first + i);
      } else {
        merged.add(std::move(verdicts[i]));
      }
    }
  }
  for (; !hard.empty(); hard.pop_back()) {
    alone.time = share_of(deadline, hard.size());
    merged.add(check(hard.back(), alone));
  }
  Verdict verdict = merged.take();
  verdict.check_time = Clock::now() - begin;
  return verdict;
}

}  // namespace clew
