#include "harness/analysis/analysis.h"

#include <algorithm>
#include <iterator>

#include "checkers/oracles/oracle.h"
#include "harness/analysis/assemble.h"
#include "harness/analysis/diagnose.h"
#include "harness/analysis/long_run.h"
#include "harness/analysis/power_promise.h"
#include "harness/analysis/run_checker.h"
#include "harness/analysis/run_end.h"
#include "harness/analysis/run_evidence.h"
#include "harness/analysis/waive.h"

namespace clew {
namespace {

std::vector<Verdict> run_oracles(const History& history, const RunEvidence& evidence,
                                 const Results& results, bool of_the_system) {
  std::vector<Verdict> verdicts;
  for (const std::string_view name : OracleRegistry::instance().ranked()) {
    const auto oracle = OracleRegistry::instance().find("oracle", name).make({});
    if (oracle->checks_system() && !of_the_system) continue;
    std::optional<Verdict> verdict = oracle->check(history, evidence);
    if (!verdict) continue;
    verdict->checker = name;
    if (verdict->outcome == Outcome::invalid && oracle->fails_if_writes_are_lost() &&
        results.promise.level == Guaranteed::lost_writes)
      verdict->by_promise =
          limit_to_majority_power_loss({}, results, history, [&](const History& part) {
            const auto strict = oracle->check(part, evidence);
            return strict ? strict->outcome : Outcome::valid;
          });
    verdicts.push_back(*std::move(verdict));
  }
  return verdicts;
}

void analyze(Results& results, const History& history, const Workload& workload,
             const Limits& limits, const std::stop_token& stop, std::vector<Verdict> of_oracles,
             const std::function<std::vector<ClusterEvent>()>& elections) {
  results.verbs = workload.verbs();
  results.verdicts.clear();
  for (const auto& checker : workload.checkers())
    results.verdicts.push_back(run_checker(*checker, history, results, limits, stop));
  std::move(of_oracles.begin(), of_oracles.end(), std::back_inserter(results.verdicts));
  summarise(results, history, results.faults, results.leaders);
  if (std::ranges::any_of(results.verdicts, [&](const Verdict& verdict) {
        return counted_outcome(results, verdict) == Outcome::invalid;
      }))
    diagnose(results, history, elections(), limits.explaining > Nanos{0});
  conclude(results, !results.faults.empty());
  apply_waivers(results, !results.faults.empty());
}

}  // namespace

void analyze_run(StoredRun& run, const Workload& workload, const Limits& limits,
                 const std::stop_token& stop, const std::optional<std::string>& key) {
  Results& results = run.results;
  results.verbs = workload.verbs();
  RunEvidence evidence = gather_evidence(run, !key);
  if (run.long_history) {
    try {
      return analyze_long_run(run, evidence, workload, limits, stop, key);
    } catch (const NotStreamable& why) {
      results.warnings.push_back("this long history was read into memory: " +
                                 std::string(why.what()));
    }
    load_history(run);
  }
  History history(std::move(run.ops), run.info.concurrency);
  add_run_end(evidence, results, history, run.folder);
  if (key) history = only_key(history, *key);
  analyze(results, history, workload, limits, stop, run_oracles(history, evidence, results, !key),
          [&] { return logged_elections(run, evidence.elected_words); });
}

void analyze_history(Results& results, const History& history, const Workload& workload,
                     const Limits& limits, const std::stop_token& stop) {
  analyze(results, history, workload, limits, stop, {}, [] { return std::vector<ClusterEvent>{}; });
}

History only_key(const History& history, const std::string& key) {
  std::vector<Op> kept;
  for (const Op& op : history.ops())
    if (op.key == key) kept.push_back(op);
  if (!kept.empty()) return {std::move(kept), history};
  const auto ops = history.ops();
  if (std::ranges::any_of(ops, [](const Op& op) { return op.process >= 0 && !op.key.empty(); }))
    throw UsageError("--key: no operation has the key '" + key + "'");
  if (std::ranges::any_of(ops, [](const Op& op) { return op.f == "txn" || op.f == "transfer"; }))
    throw UsageError("--key: does not apply to transactions, which span keys; leave it out");
  throw UsageError(
      "--key: this history is not split by key; leave it out, or if the values are [key value] "
      "tuples, add --independent");
}

}  // namespace clew
