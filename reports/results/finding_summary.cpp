#include "reports/results/finding_summary.h"

#include <algorithm>
#include <tuple>

#include "harness/records/controls.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"
#include "reports/results/findings.h"
#include "reports/results/split_brain_text.h"
#include "reports/results/story.h"
#include "reports/results/suspects.h"
#include "reports/results/waivers.h"
#include "reports/wording.h"

namespace clew {
namespace {

std::string place_and_time(const RunFinding& finding) {
  return (finding.node.empty() ? "" : " on " + plain(finding.node, 40)) +
         (finding.at == never ? " by " : " at ") + at_second(finding.window.to);
}

void add_faults_of(FindingSummary& finding, const Results& results) {
  finding.window.faults = window_faults(results, finding);  // Older results may lack some.
  const Nanos at = finding.window.to;
  const Nanos from = finding.split_brain ? std::min(finding.split_brain->from, at) : at;
  for (const FaultRecord* fault : suspects(results, finding))
    if (!is_subsumed(results, *fault))
      (fault->healed < from ? finding.faults_healed : finding.faults_in_force).push_back(fault);
  const FaultRecord* unconfirmed = unconfirmed_fault(results, finding);
  if (unconfirmed == nullptr || !finding.faults_in_force.empty()) return;
  if (unconfirmed->healed >= from)
    finding.faults_in_force.push_back(unconfirmed);
  else if (finding.faults_healed.empty())
    finding.faults_healed.push_back(unconfirmed);
}

// A fault may act before its injection returns, which is the time that it has on record.
std::string fault_at(const FaultRecord& fault, Nanos symptom) {
  const Nanos from = fault.due <= symptom ? std::min(fault.applied, symptom) : fault.applied;
  return (fault.verified ? "" : "unconfirmed ") + fault_label(fault) + " (" +
         span(from, fault.healed) + ")";
}

// ", during A, B and 2 more faults"
std::string fault_clause(const std::string& preposition,
                         const std::vector<const FaultRecord*>& faults, std::size_t max_named,
                         Nanos symptom) {
  if (faults.empty()) return {};
  std::vector<std::string> parts;
  for (std::size_t i = 0; i < std::min(faults.size(), max_named); ++i)
    parts.push_back(fault_at(*faults[i], symptom));
  if (faults.size() > max_named) parts.push_back(counted(faults.size() - max_named, "more fault"));
  const std::string last = parts.back();
  parts.pop_back();
  return ", " + preposition + " " + (parts.empty() ? last : join(parts, ", ") + " and " + last);
}

std::string headline_of(const FindingSummary& finding, const Results& results) {
  std::string out = capitalized(finding.name) +
                    (finding.group.empty() ? "" : " in group " + plain(finding.group, 40)) +
                    place_and_time(finding);
  if (finding.split_brain) out += ": " + split_brain_words(*finding.split_brain);
  // A fault from before the window is named only for lack of any other.
  std::vector<const FaultRecord*> healed = finding.faults_healed;
  std::erase_if(healed, [&](const FaultRecord* fault) {
    return !contains(finding.window.faults, fault->id) &&
           (!finding.faults_in_force.empty() || fault != finding.faults_healed.front());
  });
  const std::string faults = fault_clause("during", finding.faults_in_force, 2, finding.window.to) +
                             fault_clause("after", healed, 1, finding.window.to);
  if (results.workload == replayed_reads_workload)
    return out + faults + ", in a control run in which clew falsified reads";
  return out + (faults.empty() && !results.system.empty() ? ", with no fault active" : faults);
}

std::string counterexample_sentence(const FindingSummary& finding) {
  const Counterexample& shown = *finding.shown;
  if (shown.sentence.empty())
    return "No order of the operations on key " + plain(shown.key, 60) +
           " explains what the clients saw.";
  std::string sentence = plain(titled_sentence(shown, finding), 600);
  if (finding.op < 0) return sentence;
  const auto call = std::ranges::find(shown.calls, finding.op, &ShownCall::index);
  if (call != shown.calls.end()) {
    // Checkers date an operation by its request, and a finding is dated by the response.
    const std::string requested = format_duration(call->invoked);
    return call->returned == finding.at && requested != format_duration(finding.at) &&
                   sentence.find(" at " + requested) != sentence.npos
               ? sentence + " The wrong response came at " + at_second(finding.at) + "."
               : sentence;
  }
  const std::size_t title_end = sentence.find(": ");
  return sentence.insert(title_end == sentence.npos ? 0 : title_end + 2,
                         "operation " + std::to_string(finding.op) + place_and_time(finding) +
                             " was the first that did not see an earlier write. "
                             "Here is a later example: ");
}

// Of several symptoms it takes the one that the finding is dated by, unless that is waived.
void describe_symptom(FindingSummary& finding, const Results& results, const Verdict& verdict) {
  const std::vector<Symptom>& all = verdict.symptoms;
  const std::vector<Violation> found = violations(results, verdict);  // One for each symptom.
  const auto rank = [&](const Symptom& it) {
    const auto index = static_cast<std::size_t>(&it - all.data());
    return std::tuple(waiver_of(results, found.at(index)) == nullptr,
                      std::max(it.onset.first_symptom, Nanos{0}) == finding.at,
                      it.onset.node == finding.node);
  };
  const Symptom& symptom = *std::ranges::max_element(all, {}, rank);
  const bool passes_over_waived = !results.known_issues.empty() && !std::get<1>(rank(symptom));
  if (!symptom.anomaly.empty()) finding.anomaly = symptom.anomaly;
  if (passes_over_waived) {
    RunFinding own = finding_of(
        results, {.checker = verdict.checker, .anomaly = symptom.anomaly, .onset = symptom.onset});
    own.diagnosis = symptom.onset.diagnosis;
    own.window.from = std::min(finding.window.from, own.window.to);
    add_surroundings(own, results);
    static_cast<RunFinding&>(finding) = std::move(own);
  }
  finding.sentence =
      plain(symptom.sentence, 900) +
      (all.size() > 1 ? " (and " + counted(all.size() - 1, "other symptom") + ")." : ".");
}

bool is_waived_finding(const FindingSummary& finding, const Results& results,
                       const Verdict& verdict) {
  if (finding.shown == nullptr || results.known_issues.empty()) return is_waived(results, verdict);
  const std::vector<Violation> all = violations(results, verdict);
  const auto index = verdict.symptoms.size() +
                     static_cast<std::size_t>(finding.shown - verdict.counterexamples.data());
  return index < all.size() && waiver_of(results, all[index]) != nullptr;
}

// `verdict` is null if the results lack that of the finding.
FindingSummary summary_of(const Results& results, RunFinding found, const Verdict* verdict,
                          const Counterexample* shown) {
  FindingSummary finding{std::move(found)};
  finding.shown = shown;
  if (shown != nullptr)
    finding.sentence = counterexample_sentence(finding);
  else if (verdict != nullptr && !verdict->symptoms.empty())
    describe_symptom(finding, results, *verdict);
  else if (verdict != nullptr && !verdict->reason.empty())
    finding.sentence = plain(verdict->reason, 900) + ".";
  else
    finding.sentence = "No order of the operations explains what the clients saw.";
  finding.sentence = with_fault_labels(results, finding.sentence);
  finding.is_waived = verdict != nullptr && is_waived_finding(finding, results, *verdict);
  finding.name = finding_name(finding);
  add_faults_of(finding, results);
  finding.headline = headline_of(finding, results);
  return finding;
}

// Results that are older than findings have none stored.
RunFinding stored_finding(const Results& results, const Verdict& verdict,
                          const Counterexample* shown) {
  RunFinding derived =
      shown != nullptr ? finding_of(verdict, *shown) : finding_of(results, verdict);
  const RunFinding* stored = nullptr;
  for (const RunFinding& it : results.findings) {
    if (it.checker != verdict.checker) continue;
    if (shown == nullptr) return it;
    if (it.key != shown->key || it.anomaly != shown->anomaly) continue;
    if (it.at == derived.at) return it;
    if (stored == nullptr && !it.evidence.empty()) stored = &it;  // Later reads have redated it.
  }
  if (stored != nullptr) return *stored;
  add_surroundings(derived, results);
  return derived;
}

std::vector<FindingSummary> all_summaries(const Results& results) {
  std::vector<FindingSummary> all;
  for (const Verdict& verdict : results.verdicts) {
    if (counted_outcome(results, verdict) != Outcome::invalid) continue;
    const auto add = [&](const Counterexample* shown) {
      all.push_back(summary_of(results, stored_finding(results, verdict, shown), &verdict, shown));
    };
    if (verdict.counterexamples.empty()) add(nullptr);
    for (const Counterexample& shown : verdict.counterexamples) add(&shown);
  }
  return all;
}

}  // namespace

std::vector<const FaultRecord*> FindingSummary::faults() const {
  std::vector<const FaultRecord*> all = faults_in_force;
  all.insert(all.end(), faults_healed.begin(), faults_healed.end());
  return all;
}

std::vector<FindingSummary> leading_findings(const Results& results) {
  std::vector<FindingSummary> all = all_summaries(results), leading;
  if (all.empty()) return {};
  const bool is_all_waived = std::ranges::all_of(all, &FindingSummary::is_waived);
  // Each verdict has its gravest counterexample first.
  const auto gravest = std::ranges::find_if(all, [&](const FindingSummary& it) {
    return it.shown != nullptr && it.is_waived == is_all_waived;
  });
  if (gravest != all.end()) leading.push_back(*gravest);
  std::ranges::stable_sort(all, {},
                           [](const FindingSummary& it) { return std::pair(it.is_waived, it.at); });
  for (const FindingSummary& finding : all) {
    const bool is_covered = std::ranges::any_of(leading, [&](const FindingSummary& other) {
      const bool is_earliest = &finding == &all.front() && finding.at < other.window.from;
      return other.checker == finding.checker && !is_earliest &&
             (finding.diagnosis.empty()
                  ? !other.diagnosis.empty() || other.anomaly == finding.anomaly
                  : other.diagnosis == finding.diagnosis);
    });
    if (!is_covered) leading.push_back(finding);
  }
  return leading;
}

FindingSummary summarize(const Results& results, const Counterexample& shown) {
  for (const Verdict& verdict : results.verdicts)
    for (const Counterexample& each : verdict.counterexamples)
      if (&each == &shown)
        return summary_of(results, stored_finding(results, verdict, &shown), &verdict, &shown);
  return summary_of(results, stored_finding(results, {}, &shown), nullptr, &shown);
}

std::string finding_text(const Results& results, const FindingSummary& finding) {
  return results.system.empty() ? finding.sentence : finding.headline + ". " + finding.sentence;
}

}  // namespace clew
