#include "reports/results/ruling.h"

#include <algorithm>
#include <set>
#include <utility>

#include "checkers/oracles/final_reads.h"
#include "checkers/oracles/oracle.h"
#include "checkers/ruling/rules.h"
#include "reports/results/defects.h"
#include "reports/results/finding_account.h"
#include "reports/results/findings.h"
#include "reports/results/fingerprint.h"
#include "reports/results/waivers.h"

namespace clew {
namespace {

using Findings = std::vector<RuledFinding>;

std::size_t place_of_check(const Results& results, const std::string& checker) {
  const auto found = std::ranges::find_if(results.verdicts, [&](const Verdict& it) {
    return it.checker == checker && it.outcome == Outcome::invalid;
  });
  return static_cast<std::size_t>(found - results.verdicts.begin());
}

// The records of a run bear only on what its oracles find.
Ruling ruling_at(Nanos time, const Verdict& verdict, const Results& results) {
  RunEvidence run{.nodes = results.nodes, .faults = results.faults};
  run.expects_promised = results.expects_promised;
  return rule_on(
      {.onset = {.first_symptom = time}, .is_of_history = true, .by_promise = verdict.by_promise},
      run);
}

// Earlier releases stored a finding without the place of its counterexample.
RuledFinding* unplaced_like(const RuledFinding& derived, Findings& all) {
  RuledFinding* like = nullptr;
  for (RuledFinding& it : all)
    if (it.counterexample == RuledFinding::none && it.checker == derived.checker &&
        it.key == derived.key && it.anomaly == derived.anomaly &&
        (like == nullptr || it.at == derived.at))
      like = &it;
  return like;
}

void list_findings_of(std::size_t check, Results& results) {
  const Verdict& verdict = results.verdicts[check];
  Findings& all = results.findings;
  const auto add = [&](RuledFinding finding) {
    finding.check = check;
    add_surroundings(all.emplace_back(std::move(finding)), results);
  };
  if (verdict.counterexamples.empty() && std::ranges::count(all, check, &RuledFinding::check) == 0)
    add(finding_of(results, verdict));
  for (int place = 0; std::cmp_less(place, verdict.counterexamples.size()); ++place) {
    if (std::ranges::any_of(
            all, [&](const auto& it) { return it.check == check && it.counterexample == place; }))
      continue;
    RuledFinding derived =
        finding_of(verdict, verdict.counterexamples[static_cast<std::size_t>(place)]);
    derived.counterexample = place;
    if (RuledFinding* stored = unplaced_like(derived, all)) {
      stored->check = check;
      stored->counterexample = place;
    } else {
      add(std::move(derived));
    }
  }
}

// One for the failing keys that have only stale reads, and one for the others.
void add_keys_without_counterexample(Results& results) {
  std::erase_if(results.findings,
                [](const auto& it) { return it.anomaly == unclassified_anomaly; });
  for (std::size_t check = 0; check < results.verdicts.size(); ++check) {
    const Verdict& verdict = results.verdicts[check];
    if (verdict.counterexamples.empty() || !has_finding(results, verdict)) continue;
    std::set<std::string> diagnoses;
    for (const KeyVerdict& key : verdict.keys)
      if (key.outcome == Outcome::invalid &&
          std::ranges::count(verdict.counterexamples, key.key, &Counterexample::key) == 0)
        diagnoses.insert(is_only_stale(results, verdict, key.key) ? stale_read_diagnosis : "");
    for (const std::string& diagnosis : diagnoses) {
      RuledFinding rest = finding_of(results, {.checker = verdict.checker});
      rest.anomaly = unclassified_anomaly;
      rest.check = check;
      rest.signature.diagnosis = diagnosis;
      rest.sentence = "More keys fail, and have no counterexample.";
      results.findings.push_back(std::move(rest));
    }
  }
}

void complete(Results& results) {
  std::ranges::stable_sort(results.findings, {}, &RuledFinding::at);
  for (RuledFinding& finding : results.findings) {
    identify(finding, results);
    const auto oracle = oracle_named(finding.checker);
    finding.claim = oracle ? oracle->refuted_claim(finding) : claim_name::linearizability;
    if (finding.checker == final_reads_checker) finding.claim = claim_name::durability;
    write_account(finding, results);
  }
  waive(results, results.known_issues);
}

}  // namespace

void add_oracle_findings(Results& results, std::vector<RuledFinding> found) {
  for (RuledFinding& finding : found) {
    finding.check = place_of_check(results, finding.checker);
    date_finding(finding, results);
    add_surroundings(results.findings.emplace_back(std::move(finding)), results);
  }
}

void list_findings(Results& results) {
  std::erase_if(results.findings, [&](RuledFinding& it) {
    if (it.counterexample == RuledFinding::none && it.anomaly != unclassified_anomaly &&
        (it.check >= results.verdicts.size() || results.verdicts[it.check].checker != it.checker))
      it.check = place_of_check(results, it.checker);
    return it.check >= results.verdicts.size() ||
           results.verdicts[it.check].outcome != Outcome::invalid;
  });
  // Before any fault, only a weaker model can account for a finding.
  for (std::size_t check = 0; check < results.verdicts.size(); ++check)
    if (const Verdict& verdict = results.verdicts[check];
        verdict.outcome == Outcome::invalid &&
        ruling_at(Nanos::min(), verdict, results).outcome == Outcome::invalid)
      list_findings_of(check, results);
}

void rule_findings(Results& results) {
  list_findings(results);
  add_keys_without_counterexample(results);
  std::erase_if(results.findings, [&](RuledFinding& finding) {
    if (oracle_named(finding.checker)) return false;
    Verdict& verdict = results.verdicts[finding.check];
    const Ruling ruling = ruling_at(finding.at, verdict, results);
    finding.rule = ruling.rule;
    if (ruling.outcome == Outcome::unknown && verdict.cause.empty())
      verdict.cause = {ruling.cause.code(), ruling.cause + ", which may explain the wrong history"};
    return ruling.outcome != Outcome::invalid;
  });
  complete(results);
}

void convert_earlier_findings(Results& results, std::vector<RuledFinding> symptoms) {
  Findings& all = results.findings;
  std::erase_if(symptoms, [&](const RuledFinding& it) {
    const std::size_t check = place_of_check(results, it.checker);
    return check == results.verdicts.size() ||
           ruling_at(Nanos::min(), results.verdicts[check], results).outcome != Outcome::invalid;
  });
  for (RuledFinding& stored : all) {
    stored.name = "listed";  // Until its account is written.
    const auto rank = [&](const RuledFinding& it) {
      return std::tuple(it.checker == stored.checker, it.anomaly == stored.anomaly,
                        std::max(it.at, Nanos{0}) == stored.at, it.node == stored.node);
    };
    const auto own = std::ranges::max_element(symptoms, {}, rank);
    if (own == symptoms.end() || own->checker != stored.checker) continue;
    stored.signature = own->signature;
    stored.sentence = own->sentence;
    if (stored.group.empty()) stored.group = own->group;
    symptoms.erase(own);
  }
  for (RuledFinding& symptom : symptoms)
    if (const auto stored = std::ranges::find(all, symptom.checker, &RuledFinding::checker);
        stored != all.end())
      symptom.window.from = stored->window.from;
  add_oracle_findings(results, std::move(symptoms));
  list_findings(results);
  add_keys_without_counterexample(results);
  for (RuledFinding& finding : all) finding.was_unlisted = finding.name.empty();
  complete(results);
}

}  // namespace clew
