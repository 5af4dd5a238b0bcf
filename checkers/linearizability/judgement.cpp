#include "checkers/linearizability/judgement.h"

#include <algorithm>
#include <string>

#include "checkers/engines/thread_pool.h"
#include "checkers/linearizability/common_order.h"
#include "checkers/linearizability/merged_verdict.h"

namespace clew {
namespace {

// Beyond a year there is no deadline, so that nothing overflows.
Deadline deadline_after(Nanos time) {
  return time < std::chrono::hours(24 * 365) ? Clock::now() + time : Deadline::max();
}

// Keys may be judged one by one as long as all agree on the order of events. One that is valid
// by another order of those at one time must fit the rest.
void compare_orders(std::vector<KeyJudgement>& keys, const History& history) {
  std::vector<const std::vector<std::uint32_t>*> orders;
  bool loose = false;
  for (const KeyJudgement& key : keys) {
    loose |= key.loose;
    if (key.verdict.outcome == Outcome::valid) orders.push_back(&key.order);
  }
  if (!loose || fit_together(history, orders)) return;
  for (KeyJudgement& key : keys) {
    if (!key.loose) continue;
    key.verdict.outcome = Outcome::unknown;
    key.verdict.cause = {"its-order-within-a-tick-of-the-clock-does-not-fit-that-of-another-key",
                         "its order within a tick of the clock does not fit that of another key"};
  }
}

KeyProof proof_of(const KeyJudgement& key, const History& history) {
  KeyProof out{key.verdict.key, key.verdict.outcome, key.verdict.cause, {}};
  for (const std::uint32_t at : key.violation ? key.violation->proof() : key.order)
    out.calls.push_back(history.ops()[at].index);
  return out;
}

// The one that takes the fewest calls to tell leads; of these, what was seen first.
void put_the_clearest_first(std::vector<ProvenViolation*>& violations) {
  std::stable_sort(violations.begin(), violations.end(),
                   [](const ProvenViolation* a, const ProvenViolation* b) {
                     return std::pair(a->size(), a->seen()) < std::pair(b->size(), b->seen());
                   });
}

// All violations together have one budget, and the most promising ones come first.
std::vector<Counterexample> explain(const std::vector<KeyJudgement>& keys, const Limits& limits,
                                    Budget budget) {
  std::vector<ProvenViolation*> violations;
  for (const KeyJudgement& key : keys)
    if (key.violation) violations.push_back(key.violation.get());
  put_the_clearest_first(violations);
  budget.deadline = deadline_after(limits.explaining);
  budget.thread_pool->share(violations.size(),
                            [&](std::size_t i) { violations[i]->shrink(budget); });
  put_the_clearest_first(violations);
  violations.resize(std::min(violations.size(), limits.counterexamples));
  std::vector<Counterexample> told(violations.size());
  budget.thread_pool->share(violations.size(),
                            [&](std::size_t i) { told[i] = violations[i]->tell(budget); });
  return told;
}

}  // namespace

Verdict judge_keys(std::string_view model, const History& history, const Limits& limits,
                   std::stop_token stop,
                   const std::function<KeyJudgement(const KeyEvents&, const Budget&)>& judge) {
  return judge_keys(model, history, partition(history), limits, std::move(stop), judge);
}

Verdict judge_keys(std::string_view model, const History& history,
                   const std::vector<KeyEvents>& parts, const Limits& limits, std::stop_token stop,
                   const std::function<KeyJudgement(const KeyEvents&, const Budget&)>& judge) {
  const auto begin = Clock::now();
  Budget budget;
  budget.deadline = deadline_after(limits.time);
  budget.stop = std::move(stop);
  ThreadPool thread_pool(limits.threads);
  budget.thread_pool = &thread_pool;
  budget.memory_bytes =
      limits.memory_bytes / std::clamp<std::size_t>(parts.size(), 1, thread_pool.threads());

  std::vector<std::size_t> order(parts.size());
  for (std::size_t i = 0; i < order.size(); ++i) order[i] = i;
  std::stable_sort(order.begin(), order.end(), [&](std::size_t a, std::size_t b) {
    return parts[a].events.size() > parts[b].events.size();
  });
  std::vector<KeyJudgement> keys(parts.size());
  thread_pool.share(order.size(), [&](std::size_t place) {
    const auto started = Clock::now();
    KeyJudgement& key = keys[order[place]];
    try {
      key = judge(parts[order[place]], budget);
    } catch (const std::bad_alloc&) {  // A violation on another key must not get lost.
      key.verdict = {.key = parts[order[place]].key,
                     .outcome = Outcome::unknown,
                     .cause = Cause::from_code(cause_code::memory_limit)};
    }
    key.verdict.check_time = Clock::now() - started;
    if (key.violation && limits.proven) limits.proven(key.verdict.key);
  });

  compare_orders(keys, history);

  Verdict verdict;
  verdict.checker = "linearizable";
  verdict.model = std::string(model);
  std::stable_sort(keys.begin(), keys.end(), [](const KeyJudgement& a, const KeyJudgement& b) {
    if (a.verdict.outcome != b.verdict.outcome) return a.verdict.outcome > b.verdict.outcome;
    // "k9" before "k10".
    return std::pair(a.verdict.key.size(), std::string_view(a.verdict.key)) <
           std::pair(b.verdict.key.size(), std::string_view(b.verdict.key));
  });
  try {
    verdict.counterexamples = explain(keys, limits, budget);
  } catch (const std::bad_alloc&) {
    verdict.counterexamples.clear();  // The violations are proven all the same.
  }
  for (KeyJudgement& key : keys) {
    verdict.outcome = std::max(verdict.outcome, key.verdict.outcome);
    if (verdict.outcome == Outcome::unknown && verdict.cause.empty())
      verdict.cause = key.verdict.cause;
    verdict.dropped_calls += key.dropped;
    key.verdict.events = key.events;
    key.verdict.explained = key.reached;
    verdict.keys.push_back(key.verdict);
    if (limits.proofs) verdict.proofs.push_back(proof_of(key, history));
  }
  verdict.reason = reason_by_keys(verdict);
  verdict.check_time = Clock::now() - begin;
  return verdict;
}

}  // namespace clew
