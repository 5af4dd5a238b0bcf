#include "harness/analysis/waived_keys.h"

#include <algorithm>
#include <map>

#include "checkers/promised.h"
#include "checkers/ruling/rules.h"
#include "harness/records/diagnoses.h"
#include "reports/results/findings.h"
#include "reports/results/ruling.h"
#include "reports/results/waivers.h"

namespace clew {
namespace {

// The consistency model that allows what was waived. Nothing if none does.
std::optional<Guaranteed> model_that_allows(const RuledFinding& waived) {
  const std::string& diagnosis = waived.signature.diagnosis;
  if (is_old_read(waived.anomaly) && (diagnosis.empty() || diagnosis == stale_read_diagnosis))
    return Guaranteed::stale_reads;
  if (is_a_miss(waived.anomaly) || waived.anomaly == "double-cas" || loses_writes(diagnosis))
    return Guaranteed::lost_writes;
  return std::nullopt;
}

// For each model: the verdict with only the keys that are to be checked against it still failing.
std::map<Guaranteed, Verdict> waived_keys_of(const Results& results, const Verdict& verdict) {
  std::map<Guaranteed, Verdict> by_model;
  for (const RuledFinding& finding : results.findings) {
    const std::string& key = finding.key;
    const std::optional<Guaranteed> model = model_that_allows(finding);
    if (&results.verdicts[finding.check] != &verdict ||
        finding.counterexample == RuledFinding::none || !model || !finding.waiver ||
        std::ranges::binary_search(results.stale_keys, key))
      continue;
    const auto [part, is_new] = by_model.try_emplace(*model, Verdict{.checker = verdict.checker});
    if (is_new)
      for (const KeyVerdict& each : verdict.keys) part->second.keys.push_back({.key = each.key});
    std::erase_if(part->second.keys, [&](const KeyVerdict& it) { return it.key == key; });
  }
  return by_model;
}

}  // namespace

void check_waived_keys(Results& results, const History& history,
                       const std::vector<std::unique_ptr<Checker>>& checkers, const Limits& limits,
                       const std::stop_token& stop) {
  const auto verdict = std::ranges::find(results.verdicts, "linearizable", &Verdict::checker);
  if (results.known_issues.empty() || verdict == results.verdicts.end() ||
      !has_finding(results, *verdict))
    return;
  rule_findings(results);
  const Checker& checker =
      *checkers.at(static_cast<std::size_t>(verdict - results.verdicts.begin()));
  for (const auto& [model, part] : waived_keys_of(results, *verdict)) {
    const ByPromise again =
        judge_by_promise(checker, part, history, {.level = model}, results.verbs, limits, stop);
    if (again.outcome == Outcome::valid) continue;
    const std::string allowed = model == Guaranteed::stale_reads ? "stale reads" : "lost writes";
    Verdict graver{.checker = "waived-keys", .outcome = again.outcome};
    if (again.outcome == Outcome::invalid) {
      graver.anomaly = "beyond-" + std::string(to_string(model));
      graver.reason = "A waived key fails even if " + allowed + " are allowed: " + again.reason;
    } else {
      graver.reason = "a waived key may show more than " + allowed + ": " + again.reason;
      graver.cause = {again.code, graver.reason};
      if (!is_lack_of_evidence(graver.cause)) {  // No larger limit would decide it.
        results.coverage.untested.push_back({"further anomalies of waived keys", again.reason});
        continue;
      }
    }
    results.verdicts.push_back(std::move(graver));
    return;
  }
}

}  // namespace clew
