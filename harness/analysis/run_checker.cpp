#include "harness/analysis/run_checker.h"

#include "checkers/promised.h"
#include "harness/analysis/power_promise.h"

namespace clew {

bool needs_weaker_models(const Results& results) {
  return results.promise.level == Guaranteed::session_order ||
         results.promise_with_power.value_or(Promise{}).level == Guaranteed::session_order;
}

Verdict run_checker(const Checker& checker, const History& history, const Results& results,
                    Limits limits, const std::stop_token& stop) {
  if (judged_by_weaker(results)) limits.proven = {};  // Nothing is proven before that check.
  if (needs_weaker_models(results) && limits.explaining == Nanos{0})
    limits.explaining = Limits{}.explaining;
  Verdict verdict = check_safely(checker, history, limits, stop);
  if (verdict.outcome != Outcome::invalid || !results.promise.weaker()) return verdict;
  // A declared isolation level says all that is promised, unless power losses weaken it.
  if (!verdict.isolation.empty() && !results.promise.isolation.empty() &&
      !results.promise_with_power)
    return verdict;
  const ByPromise allowed =
      judge_by_promise(checker, verdict, history, results.promise, results.verbs, limits, stop);
  limits.proven = {};
  limits.proofs = false;
  verdict.by_promise =
      limit_to_majority_power_loss(allowed, results, history, [&](const History& part) {
        const Verdict strict =
            &part == &history ? verdict : check_safely(checker, part, limits, stop);
        if (strict.outcome != Outcome::invalid || !results.promise_with_power->weaker())
          return strict.outcome;
        return judge_by_promise(checker, strict, part, *results.promise_with_power, results.verbs,
                                limits, stop)
            .outcome;
      });
  return verdict;
}

}  // namespace clew
