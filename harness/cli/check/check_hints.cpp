#include "harness/cli/check/check_hints.h"

#include <algorithm>
#include <string>

#include "checkers/eventual_set.h"
#include "checkers/explain/type_note.h"
#include "checkers/models/initial_value.h"
#include "checkers/transactions/from_ops.h"
#include "checkers/transactions/initial_state.h"
#include "harness/cli/check/transaction_models.h"
#include "harness/cli/shell.h"
#include "harness/error.h"
#include "harness/util/excerpt.h"

namespace clew {

void refuse_violation_by_last_line(const Results& results, std::int64_t invocation,
                                   std::uint32_t line) {
  for (const Verdict& verdict : results.verdicts) {
    const auto has_it = [&](const Counterexample& shown) {
      return std::any_of(shown.calls.begin(), shown.calls.end(),
                         [&](const ShownCall& call) { return call.index == invocation; });
    };
    if (!verdict.counterexamples.empty() &&
        std::all_of(verdict.counterexamples.begin(), verdict.counterexamples.end(), has_it))
      throw UsageError(
          "line " + std::to_string(line) +
          ": the violation rests on this last line, which has no newline and may be cut inside its "
          "value; add the newline if it is complete, else delete the line");
  }
}

std::int64_t last_completed(const History& history) {
  for (std::size_t i = 0; i < history.ops().size(); ++i)
    if (history.completion(i) == history.ops().size() - 1) return history.ops()[i].index;
  return -1;
}

void add_initial_hint(Results& results, const txn::TxnHistory& history) {
  const std::string value = txn::likely_initial(history).value_or("");
  if (value.empty() || excerpt(value) != value) return;
  results.sentence +=
      " If the keys start with " + value + ", add --initial " + shell_word(value) + ".";
}

static void add_set_staleness(Results& results, const History& history, const CheckArguments& check,
                              const std::stop_token& stop) {
  const Verdict& first = results.verdicts.front();
  if (first.model != "set") return;
  if (check.expect == "eventual") {
    if (results.sentence.find(first.reason) == std::string::npos)
      results.sentence += " " + first.reason;
    return;
  }
  const auto fits = [](const Op& op) { return op.process < 0 || op.f == "add" || op.f == "read"; };
  if (first.outcome != Outcome::invalid || !std::ranges::all_of(history.ops(), fits)) return;
  const Verdict eventual = eventual_set()->check(history, check.check, stop);
  results.sentence += " " + eventual.reason;
  if (eventual.outcome == Outcome::valid && !check.expects_less())
    results.sentence += " If reads may be stale, add --expect eventual.";
}

void add_hints(Results& results, const History& history, const CheckArguments& check,
               FailMeans fail_means, Tuples tuples, const std::stop_token& stop) {
  add_set_staleness(results, history, check, stop);
  if (results.outcome != Outcome::invalid || check.expects_less()) return;
  if (results.verdicts.front().model == "rw-register" && !check.initial)
    add_initial_hint(results, txn::from_ops(history.ops(), Datatype::rw_register));
  if (is_transaction_model(results.verdicts.front().model)) return;
  if (const Verdict& first = results.verdicts.front();
      first.model == "kv" && !first.counterexamples.empty())
    if (const std::string note = type_note(first.counterexamples.front(), history); !note.empty())
      results.sentence += " " + note;
  if (tuples == Tuples::possible)
    results.sentence += " If the values are [key value] tuples, add --independent.";
  if (check.initial ||
      (!check.workload.empty() && check.workload != "register" && check.workload != "counter"))
    return;
  const Limits limits{.memory_bytes = check.check.memory_bytes,
                      .threads = check.check.threads,
                      .explaining = check.check.explaining};
  const auto guess = guess_initial(history, results.verdicts.front(), fail_means, limits, stop);
  const std::string value = guess ? to_json(guess->value) : "";
  if (value.empty() || excerpt(value) != value) return;
  results.sentence += " With " + value + " as the initial value " +
                      (guess->explains_all ? "the history" : "this key") +
                      " is linearizable; if that is how the test starts, add --initial " +
                      shell_word(value) + ".";
}

}  // namespace clew
