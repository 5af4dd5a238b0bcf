#include "harness/analysis/power_promise.h"

#include <algorithm>
#include <iterator>

#include "checkers/oracles/excuses.h"
#include "checkers/oracles/power_losses.h"

namespace clew {
namespace {

std::string why_no_excuse(const MajorityPowerLoss& loss, std::size_t nodes) {
  if (loss.in_turn != never)
    return "the violation came before a majority had lost power, at " +
           format_duration(loss.in_turn);
  if (loss.nodes.empty()) return "it may lose writes only when power fails, and no node lost power";
  return "it may lose writes only when a majority loses power, and only " +
         names_listed(loss.nodes) + " of " + std::to_string(nodes) + " nodes did";
}

}  // namespace

void note_promise_with_power(Results& results, const System& system) {
  const Promise with_power = system.promise(false);
  if (with_power.level < results.promise.level) results.promise_with_power = with_power;
}

ByPromise limit_to_majority_power_loss(const ByPromise& allowed, const Results& results,
                                       const History& history,
                                       const std::function<Outcome(const History&)>& check) {
  return limit_to_majority_power_loss(allowed, results, [&](Nanos end) {
    return end == never ? check(history) : check(events_before(end, history));
  });
}

ByPromise limit_to_majority_power_loss(const ByPromise& allowed, const Results& results,
                                       const std::function<Outcome(Nanos end)>& check_until) {
  if (!results.promise_with_power || allowed.outcome == Outcome::invalid) return allowed;
  const MajorityPowerLoss loss = results.roles.empty()
                                     ? majority_power_loss(results.faults, results.nodes.size())
                                     : majority_power_loss_of_a_role(results.faults, results.roles);
  const Outcome before = check_until(loss.in_turn);
  if (before == Outcome::invalid) return {before, why_no_excuse(loss, results.nodes.size())};
  if (before == Outcome::unknown)
    return {before, "the history before a majority had lost power could not be checked",
            "the-history-before-a-majority-had-lost-power-could-not-be-checked"};
  if (loss.at_once != loss.in_turn && check_until(loss.at_once) != Outcome::valid)
    return {Outcome::unknown,
            "a majority of the nodes had lost power one after another, but not at the same time",
            "a-majority-of-the-nodes-had-lost-power-one-after-another"};
  return loss.in_turn == never ? ByPromise{} : allowed;
}

History events_before(Nanos end, const History& history) {
  std::vector<Op> kept;
  std::copy_if(history.ops().begin(), history.ops().end(), std::back_inserter(kept),
               [end](const Op& op) { return op.time < end; });
  return {std::move(kept), history};
}

}  // namespace clew
