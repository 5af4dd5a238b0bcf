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

bool is_only_stale(const Results& results, const Verdict& verdict, const std::string& key) {
  return verdict.checker == "linearizable" && std::ranges::binary_search(results.stale_keys, key);
}

// Of all failing keys; empty if none has one.
std::string gravest_diagnosis(const Results& results) {
  std::set<std::string, std::less<>> all;
  for (const RunFinding& finding : results.findings)
    if (finding.checker == "linearizable") all.insert(finding.diagnosis);
  if (!results.stale_keys.empty()) all.emplace(stale_read_diagnosis);
  if (results.lost_writes && results.lost_writes->lost > 0) all.emplace("lost-write");
  const auto gravest = std::find_first_of(history_diagnoses.rbegin(), history_diagnoses.rend(),
                                          all.begin(), all.end());
  return gravest == history_diagnoses.rend() ? "" : std::string(*gravest);
}

void add_cause(Violation& violation, const Results& results, const Verdict& verdict,
               const Counterexample& shown) {
  violation.cause = is_a_miss(shown.anomaly) ? missed_write_cause : class_of(shown);
  for (const RunFinding& finding : results.findings) {
    if (finding.checker != verdict.checker || finding.key != shown.key ||
        finding.anomaly != shown.anomaly)
      continue;
    violation.at = std::min(violation.at, finding.at);
    violation.group = finding.group;
    if (finding.diagnosis.empty()) continue;
    violation.cause = finding.diagnosis;
    // One stale read does not show that nothing worse happened to its key.
    if (finding.diagnosis != stale_read_diagnosis)
      violation.signature.diagnosis = finding.diagnosis;
  }
  if (is_only_stale(results, verdict, shown.key))
    violation.cause = violation.signature.diagnosis = stale_read_diagnosis;
  // What is undecided goes with the gravest diagnosis of its run.
  const std::string gravest = gravest_diagnosis(results);
  if (violation.cause != missed_write_cause || gravest.empty()) return;
  violation.cause = gravest;
  if (loses_writes(gravest)) violation.signature.diagnosis = gravest;
}

class Collector {
 public:
  explicit Collector(const Results& results) : results_(results) {}

  void add(const std::string& name) {
    found_.insert(fingerprint_of(results_.system, results_.workload, "", name, ""));
  }
  void add_violations(const Verdict& verdict) {
    for (const Violation& violation : violations(results_, verdict))
      found_.insert(violation.signature.fingerprint);
  }
  // A violation shows that something was tested: vacuous is then no fault of its own.
  void add_unknown(const Cause& cause) {
    if (!cause.is(cause_code::vacuous) || !is_violated(results_)) add(class_of_unknown(cause));
  }
  void add_undecided(const Verdict& verdict) {
    const bool has_doubts = !verdict.symptoms.empty() && !verdict.cause.empty();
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

std::vector<Violation> violations(const Results& results, const Verdict& verdict) {
  std::vector<Violation> all;
  if (counted_outcome(results, verdict) != Outcome::invalid) return all;
  const auto print = [&](const std::string& name, const std::string& faults = "") {
    return fingerprint_of(results.system, results.workload, verdict.model, name, faults);
  };
  for (const Symptom& symptom : verdict.symptoms)
    all.push_back(
        {{print(symptom.anomaly), symptom.text, symptom.onset.diagnosis,
          was_being_removed(results.faults, symptom.onset.node, symptom.onset.first_symptom)},
         symptom.sentence + ".",
         symptom.anomaly,
         symptom.anomaly,
         verdict.checker,
         symptom.onset.first_symptom,
         symptom.onset.group});
  std::set<std::string> explained;
  for (const Counterexample& shown : verdict.counterexamples) {
    all.push_back({.signature = {print(class_of(shown), faults_around(results, shown))},
                   .sentence = shown.sentence,
                   .anomaly = class_of(shown),
                   .checker = verdict.checker});
    add_cause(all.back(), results, verdict, shown);
    explained.insert(shown.key);
  }
  if (all.empty()) {
    const std::string& name = verdict.anomaly.empty() ? verdict.checker : verdict.anomaly;
    const auto finding = std::ranges::find(results.findings, verdict.checker, &RunFinding::checker);
    return {{{print(name)},
             verdict.reason + ".",
             name,
             name,
             verdict.checker,
             finding == results.findings.end() ? never : finding->at}};
  }
  std::set<std::string> of_the_rest;
  for (const KeyVerdict& key : verdict.keys)
    if (key.outcome == Outcome::invalid && !explained.contains(key.key))
      of_the_rest.insert(is_only_stale(results, verdict, key.key) ? stale_read_diagnosis : "");
  // Keys without a counterexample have had their chance to count as stale.
  std::string graver = gravest_diagnosis(results);
  if (graver.empty() || graver == stale_read_diagnosis) graver = unclassified_anomaly;
  for (const std::string& diagnosis : of_the_rest)
    all.push_back({{print(unclassified_anomaly), "", diagnosis},
                   "More keys fail, and have no counterexample.",
                   diagnosis.empty() ? graver : diagnosis,
                   unclassified_anomaly,
                   verdict.checker});
  return all;
}

std::vector<Violation> violations(const Results& results) {
  std::vector<Violation> all;
  for (const Verdict& verdict : results.verdicts)
    std::ranges::move(violations(results, verdict), std::back_inserter(all));
  return all;
}

std::vector<std::string> fingerprints(const Results& results) {
  Collector collector(results);
  // A violation or a signal often cuts the run short: that is no failure of its own.
  const bool cut_short = is_violated(results) || is_interrupt(results.exit_code);
  bool passed_over = false;
  for (const Verdict& verdict : results.verdicts) {
    const Outcome outcome = counted_outcome(results, verdict);
    if (outcome == Outcome::valid && verdict.outcome == Outcome::invalid) continue;
    if (outcome == Outcome::invalid) collector.add_violations(verdict);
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
