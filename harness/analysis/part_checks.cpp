#include "harness/analysis/part_checks.h"

#include <algorithm>
#include <mutex>
#include <vector>

#include "checkers/directories/key_history.h"
#include "checkers/engines/thread_pool.h"
#include "checkers/linearizability/long_keys.h"
#include "checkers/linearizability/merged_verdict.h"
#include "harness/analysis/run_checker.h"

namespace clew {
namespace {

constexpr unsigned most_parts_at_once = 4;
constexpr std::size_t long_part_events = 50'000;

bool ran_out_of_resources(const Verdict& verdict) {
  return verdict.outcome == Outcome::unknown &&
         std::ranges::any_of(verdict.keys, [](const KeyVerdict& key) {
           return key.cause.is(cause_code::time_limit) || key.cause.is(cause_code::memory_limit);
         });
}

Nanos share_of(Deadline deadline, std::size_t shares) {
  return std::max<Nanos>((deadline - Clock::now()) / static_cast<std::int64_t>(shares), Nanos(1));
}

// Without its events in memory. Nothing if the part is short, or must be checked as usual.
std::optional<Verdict> check_long_part(const Checker& checker, const HistoryParts& parts,
                                       std::size_t part, const Limits& limits,
                                       const std::stop_token& stop) {
  const auto* compact = dynamic_cast<const ChecksLongKeys*>(&checker);
  if (compact == nullptr || parts.events_in(part) < long_part_events) return std::nullopt;
  return compact->check_events(
      {parts.events_in(part), [&](const auto& see) { parts.visit(part, see); }}, limits, stop);
}

// Overwriting the events of a part that was checked is faster than making new ones.
class SpareEvents {
 public:
  std::vector<Op> take() {
    const std::lock_guard lock(mutex_);
    if (spares_.empty()) return {};
    std::vector<Op> ops = std::move(spares_.back());
    spares_.pop_back();
    return ops;
  }
  void put(std::vector<Op> ops) {
    const std::lock_guard lock(mutex_);
    spares_.push_back(std::move(ops));
  }

 private:
  std::mutex mutex_;
  std::vector<std::vector<Op>> spares_;  // At most one for each thread.
};

}  // namespace

bool checks_keys_apart(const Checker& checker) {
  const std::string name = checker.check({}, {}, {}).checker;
  return name == "linearizable" || name == "key-history";
}

std::vector<Verdict> check_parts(const std::vector<const Checker*>& checkers,
                                 const HistoryParts& parts, const EarlyChecks* early,
                                 const History& outline, const Results& results,
                                 const Limits& limits, const std::stop_token& stop,
                                 std::size_t listed_keys) {
  if (checkers.empty()) return {};
  const auto begin = Clock::now();
  const Deadline deadline = begin + std::min<Nanos>(limits.time, std::chrono::hours(24 * 365));
  const auto unsettled = early == nullptr ? std::vector<HistoryParts::Keys>{} : early->unsettled();
  SpareEvents spares;
  std::vector<std::size_t> with_revisions(parts.size());
  std::size_t events = 1;
  for (std::size_t part = 0; part < parts.size(); ++part) events += parts.events_in(part);
  const auto check = [&](std::size_t part, Limits its_limits) {
    // With an equal share of the time, a long part would have to start over.
    its_limits.time =
        std::max(its_limits.time, share_of(deadline, 2 * events / (parts.events_in(part) + 1)));
    if (checkers.size() == 1 && early == nullptr)
      if (auto verdict = check_long_part(*checkers.front(), parts, part, its_limits, stop))
        return std::vector{std::move(*verdict)};
    const HistoryParts::Keys* only = early == nullptr ? nullptr : &unsettled[part];
    History history(parts.events(part, only, spares.take()), outline);
    std::vector<Verdict> verdicts;
    verdicts.reserve(checkers.size());
    for (const Checker* checker : checkers)
      verdicts.push_back(run_checker(*checker, history, results, its_limits, stop));
    with_revisions[part] = responses_with_revisions(history);
    spares.put(std::move(history).release());
    return verdicts;
  };
  std::vector<MergedVerdict> merged(checkers.size(), {listed_keys, limits.counterexamples});
  const auto merge = [&](std::size_t part, std::vector<Verdict> verdicts) {
    for (std::size_t i = 0; i < verdicts.size(); ++i)
      merged[i].add(std::move(verdicts[i]), with_revisions[part]);
  };
  Limits alone = limits;
  alone.threads = ThreadPool(limits.threads).threads();
  if (!needs_weaker_models(results)) alone.explaining = {};
  ThreadPool pool(std::min(alone.threads, most_parts_at_once));
  Limits shared = alone;
  shared.threads /= pool.threads();
  shared.memory_bytes /= pool.threads();

  // A hard part must not use up the time of the others: it gets what is left after them.
  std::vector<std::size_t> hard;
  const std::size_t step = std::size_t{64} * pool.threads();
  for (std::size_t first = 0; first < parts.size(); first += step) {
    std::vector<std::vector<Verdict>> by_part(std::min(step, parts.size() - first));
    shared.time = share_of(deadline, parts.size() - first + by_part.size());
    pool.share(by_part.size(), [&](std::size_t i) { by_part[i] = check(first + i, shared); });
    for (std::size_t i = 0; i < by_part.size(); ++i) {
      if (std::ranges::any_of(by_part[i], ran_out_of_resources)) {
        hard.push_back(first + i);
      } else {
        merge(first + i, std::move(by_part[i]));
      }
    }
  }
  for (; !hard.empty(); hard.pop_back()) {
    alone.time = share_of(deadline, hard.size());
    merge(hard.back(), check(hard.back(), alone));
  }
  if (early != nullptr) early->add_to(merged);
  std::vector<Verdict> verdicts;
  verdicts.reserve(merged.size());
  for (MergedVerdict& each : merged) verdicts.push_back(each.take());
  // The sum over parts counts each thread, and the first checker does most of the work.
  for (Verdict& verdict : verdicts) verdict.check_time = {};
  verdicts.front().check_time = Clock::now() - begin;
  return verdicts;
}

}  // namespace clew
