#include "harness/analysis/waive.h"

#include <algorithm>

#include "harness/analysis/assemble.h"
#include "reports/results/waivers.h"

namespace clew {
namespace {

// What remains of an invalid verdict without its violations.
void clear_violations(Verdict& verdict) {
  const auto open = std::ranges::find(verdict.keys, Outcome::unknown, &KeyVerdict::outcome);
  if (open != verdict.keys.end()) verdict.cause = open->cause;
  const bool has_doubts =
      open != verdict.keys.end() || (!verdict.symptoms.empty() && !verdict.cause.empty());
  verdict.outcome = has_doubts ? Outcome::unknown : Outcome::valid;
  verdict.by_promise.reset();
}

}  // namespace

void lead_with_unwaived(Results& results) {
  for (Verdict& verdict : results.verdicts) {
    if (verdict.symptoms.size() < 2) continue;
    const std::vector<Violation> all = violations(results, verdict);  // One for each symptom.
    const auto first = std::ranges::find_if(
        all, [&](const Violation& violation) { return waiver_of(results, violation) == nullptr; });
    if (first == all.begin() || first == all.end()) continue;
    const auto symptom = verdict.symptoms.begin() + (first - all.begin());
    std::rotate(verdict.symptoms.begin(), symptom, symptom + 1);
    verdict.anomaly = verdict.symptoms.front().anomaly;
    verdict.onset = verdict.symptoms.front().onset;
  }
}

void apply_waivers(Results& results, bool faults_were_asked_for) {
  for (const Verdict& verdict : results.verdicts)
    if (verdict.symptoms.empty() && verdict.counterexamples.empty() && is_waived(results, verdict))
      results.coverage.untested.push_back({"further findings of the check " + verdict.checker,
                                           "it reports only its first, which is waived"});
  if (!is_waived(results)) return;
  Results rest = results;
  for (Verdict& verdict : rest.verdicts)
    if (is_waived(results, verdict)) clear_violations(verdict);
  conclude(rest, faults_were_asked_for);
  results.exit_code = rest.exit_code;
  results.cause = rest.cause;
  results.warnings = rest.warnings;
  results.coverage = rest.coverage;
  results.sentence = "Every finding is a known issue (" + waiver_reasons(results) +
                     "). Apart from that: " + rest.sentence;
}

}  // namespace clew
