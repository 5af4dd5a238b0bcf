#include "reports/results/fingerprint.h"

#include <algorithm>
#include <iterator>
#include <set>

#include "checkers/oracles/fault_facts.h"
#include "checkers/oracles/oracle.h"
#include "harness/fault_effects.h"
#include "harness/records/diagnoses.h"
#include "harness/util/exit_codes.h"
#include "reports/results/causes.h"
#include "reports/results/finding_account.h"
#include "reports/results/gates.h"
#include "reports/results/story.h"
#include "reports/results/waivers.h"

namespace clew {
namespace {

std::string joined(const std::set<std::string>& names) {
  std::string out;
  for (const std::string& name : names) out += (out.empty() ? "" : "+") + name;
  return out;
}

std::string kind_of(const FaultRecord& fault) {
  return fault.kind.empty() ? fault.fault : fault.fault + "." + fault.kind;
}

std::string faults_around(const Results& results, const Counterexample& shown) {
  const auto [from, to] = window(shown);
  std::set<std::string> kinds;
  const FaultRecord* before = nullptr;
  for (const FaultRecord& fault : results.faults) {
    if (effects_of(fault).observes_only || !fault.verified || fault.applied == never) continue;
    if (in_force(fault, from, to)) kinds.insert(kind_of(fault));
    if (fault.healed < from && (before == nullptr || fault.healed > before->healed))
      before = &fault;
  }
  if (!kinds.empty()) return joined(kinds);
  return before == nullptr ? "quiet" : kind_of(*before);
}

std::string class_of(const Counterexample& shown) {
  if (!shown.anomaly.empty() && shown.anomaly != "non-linearizable") return shown.anomaly;
  std::set<std::string> functions;
  for (const ShownCall& call : shown.calls) functions.insert(call.f);
  return "unnamed-" + joined(functions);
}

// Whatever is wrong has its own: one that is known must not hide another.
std::string class_of_unknown(const Cause& cause) {
  return "unknown-" + (cause.empty() ? "cause" : cause.code());
}

bool is_violated(const Results& results) {
  return results.outcome == Outcome::invalid && !is_waived(results);
}

// Of all failing keys; empty if none has one.
std::string gravest_diagnosis(const Results& results) {
  std::set<std::string, std::less<>> all;
  for (const RuledFinding& finding : results.findings)
    if (finding.checker == "linearizable") all.insert(finding.diagnosis);
  if (!results.stale_keys.empty()) all.emplace(stale_read_diagnosis);
  if (results.lost_writes && results.lost_writes->lost > 0) all.emplace("lost-write");
  const auto gravest = std::find_first_of(history_diagnoses.rbegin(), history_diagnoses.rend(),
                                          all.begin(), all.end());
  return gravest == history_diagnoses.rend() ? "" : std::string(*gravest);
}

void identify_counterexample(RuledFinding& finding, const Results& results) {
  const Counterexample& shown = *counterexample_of(results, finding);
  std::string& waivable = finding.signature.diagnosis;
  finding.cause = !finding.diagnosis.empty() ? finding.diagnosis
                  : is_a_miss(shown.anomaly) ? missed_write_cause
                                             : class_of(shown);
  // One stale read does not show that nothing worse happened to its key.
  waivable = finding.diagnosis == stale_read_diagnosis ? "" : finding.diagnosis;
  if (is_only_stale(results, results.verdicts[finding.check], shown.key))
    finding.cause = waivable = stale_read_diagnosis;
  // What is undecided goes with the gravest diagnosis of its run.
  const std::string gravest = gravest_diagnosis(results);
  if (finding.cause != missed_write_cause || gravest.empty()) return;
  finding.cause = gravest;
  if (loses_writes(gravest)) waivable = gravest;
}

class Collector {
 public:
  explicit Collector(const Results& results) : results_(results) {}

  void add(const std::string& name) {
    found_.insert(fingerprint_of(results_.system, results_.workload, "", name, ""));
  }
  void add(const RuledFinding& finding) { found_.insert(finding.signature.fingerprint); }

  // A violation shows that something was tested: vacuous is then no fault of its own.
  void add_unknown(const Cause& cause) {
    if (!cause.is(cause_code::vacuous) || !is_violated(results_)) add(class_of_unknown(cause));
  }
  void add_undecided(const Verdict& verdict) {
    const bool has_doubts = verdict.outcome == Outcome::invalid && !verdict.cause.empty();
    if (verdict.outcome == Outcome::unknown || has_doubts) add_unknown(verdict.cause);
    for (const KeyVerdict& key : verdict.keys)
      if (key.outcome == Outcome::unknown) add_unknown(key.cause);
  }
  std::vector<std::string> take() const { return {found_.begin(), found_.end()}; }

 private:
  const Results& results_;
  std::set<std::string> found_;
};

}  // namespace

bool is_only_stale(const Results& results, const Verdict& verdict, const std::string& key) {
  return verdict.checker == "linearizable" && std::ranges::binary_search(results.stale_keys, key);
}

void identify(RuledFinding& finding, const Results& results) {
  const Counterexample* shown = counterexample_of(results, finding);
  FindingSignature& signature = finding.signature;
  signature.fingerprint =
      fingerprint_of(results.system, results.workload, results.verdicts.at(finding.check).model,
                     shown != nullptr ? class_of(*shown) : finding.anomaly,
                     shown != nullptr ? faults_around(results, *shown) : "");
  if (shown != nullptr) return identify_counterexample(finding, results);
  signature.follows_removal = was_being_removed(results.faults, finding.node, finding.at);
  finding.cause = finding.anomaly;
  if (finding.anomaly != unclassified_anomaly) return;
  // Keys without a counterexample have had their chance to count as stale.
  const std::string gravest = gravest_diagnosis(results);
  if (!signature.diagnosis.empty())
    finding.cause = signature.diagnosis;
  else if (!gravest.empty() && gravest != stale_read_diagnosis)
    finding.cause = gravest;
}

std::vector<std::string> fingerprints(const Results& results) {
  Collector collector(results);
  // A violation or a signal often cuts the run short: that is no failure of its own.
  const bool cut_short = is_violated(results) || is_interrupt(results.exit_code);
  bool passed_over = false;
  for (const RuledFinding& finding : results.findings) collector.add(finding);
  for (const Verdict& verdict : results.verdicts) {
    if (is_allowed_by_model(results, verdict)) continue;
    const auto oracle = oracle_named(verdict.checker);
    if (cut_short && oracle && !oracle->checks_system()) {
      passed_over = true;
    } else {
      collector.add_undecided(verdict);
    }
  }
  if (!results.vacuous.empty()) collector.add_unknown(Cause::from_code(cause_code::vacuous));
  for (const Gate& gate : results.gates)
    if (failed(gate)) collector.add("gate-" + gate.name);
  std::vector<std::string> found = collector.take();
  if (found.empty() && results.outcome != Outcome::valid && !passed_over)
    found.push_back(
        fingerprint_of(results.system, results.workload, "", class_of_unknown(results.cause), ""));
  return found;
}

}  // namespace clew
