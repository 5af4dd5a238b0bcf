#include "harness/campaigns/certify/run_summary.h"

#include <algorithm>

#include "checkers/oracles/oracle.h"
#include "checkers/ruling/rules.h"
#include "harness/analysis/claims.h"
#include "harness/campaigns/certify/earlier_editions.h"
#include "harness/fault_effects.h"
#include "harness/util/exit_codes.h"
#include "harness/util/nearest.h"
#include "nemesis/schedule/scenarios.h"
#include "reports/certification/whole_words.h"
#include "reports/results/defects.h"
#include "reports/results/fault_shortfall.h"
#include "reports/results/fingerprint.h"
#include "reports/results/lead.h"
#include "reports/results/results.h"
#include "reports/results/waivers.h"
#include "reports/wording.h"

namespace clew {
namespace {

// What is no oracle checks the responses that clients got.
const char* claim_of_checker(const std::string& checker) {
  const std::unique_ptr<Oracle> oracle = oracle_named(checker);
  return oracle ? oracle->claim() : claim_name::linearizability;
}

// Of a verdict as a whole, as earlier editions had it.
const char* claim_of(const Verdict& verdict, const Results& results, int edition) {
  const std::unique_ptr<Oracle> oracle = oracle_named(verdict.checker);
  if (!oracle || edition == first_dossier_edition) return claim_of_checker(verdict.checker);
  RuledFinding whole{.anomaly = verdict.anomaly};
  if (std::ranges::all_of(results.findings, [&](const RuledFinding& it) {
        return it.checker != verdict.checker || it.signature.diagnosis == empty_node_diagnosis;
      }))
    whole.signature.diagnosis = empty_node_diagnosis;
  const char* claim = oracle->refuted_claim(whole);
  if (edition == second_dossier_edition)
    return claim == std::string_view(claim_name::recovery) ? claim_name::durability : claim;
  return verdict.anomaly == "cannot-restart" || verdict.anomaly == "no-restart"
             ? claim_name::recovery
             : claim;
}

// Earlier editions cut a reason off after `old_limit` characters.
std::string as_reason(const std::string& text, std::size_t old_limit, int edition) {
  constexpr std::size_t limit = 2000;
  if (edition > third_dossier_edition)
    return whole_words(without_note_on_linearizability(text), limit);
  return edition > second_dossier_edition ? whole_words(text, limit) : plain(text, old_limit);
}

// ---- Evidence ----

void count_scenarios(RunSummary& summary, const Results& results) {
  struct Round {
    bool took_effect = false, complete = true;
  };
  std::map<std::string, Round> rounds;
  for (const FaultRecord& step : results.faults) {
    Round& round = rounds[round_of(step)];
    round.took_effect = round.took_effect || step.verified;
    round.complete = round.complete && step.applied != never;
  }
  for (const auto& [id, round] : rounds) {
    if (id.empty() || !round.took_effect) continue;
    ScenarioRounds& count = summary.scenarios[id.substr(0, id.find('#'))];
    ++count.played;
    count.completed += round.complete ? 1 : 0;
  }
}

void count_evidence(RunSummary& summary, const Results& results, const CampaignSubject& subject) {
  summary.is_evidence = true;
  summary.workload = results.workload;
  summary.evidence = evidence_of(results, subject.upgrades);
  if (subject.edition <= fourth_dossier_edition) count_as_before(summary.evidence, results);
  summary.exam = results.coverage.exam;
  for (const FaultRecord& fault : results.faults) {
    const FaultEffects effects = effects_of(fault);
    if (!fault.verified || effects.clients_only || effects.observes_only) continue;
    ++summary.faults[fault.fault];
    summary.fault_kinds.insert({fault.fault, fault.fault + ":" + fault.kind});
  }
  count_scenarios(summary, results);
  if (summary.evidence.counts.contains(evidence_name::examinations))
    summary.situations["replica-examined"] = 0;  // It is a gap if the run does not list it.
  for (const Reached& each : results.coverage.situations)
    summary.situations[each.name] = each.count;
  summary.untested = results.coverage.untested;
  summary.tolerated = results.tolerated;
}

// ---- Violations ----

void blame_faults(RunSummary& summary, const Results& results, const RuledFinding& finding,
                  const std::string& claim) {
  for (const Blame& blame : blames_of(results, finding, claim)) {
    if (blame.is_certain) summary.violated.insert(blame.claim);
    summary.doubts.emplace(blame.claim, std::string("has a violation after ") + blame.after);
  }
}

// The violated claims, anomalies and doubts of one invalid verdict.
RunSummary violation_of(const Verdict& verdict, const Results& results, int edition) {
  const std::string claim = claim_of(verdict, results, edition);
  RunSummary found{.violated = {claim}};
  for (const Counterexample& shown : verdict.counterexamples) found.anomalies.insert(shown.anomaly);
  if (verdict.counterexamples.empty())
    found.anomalies.insert(verdict.anomaly.empty() ? verdict.checker : verdict.anomaly);
  bool located = false;
  for (const RuledFinding& finding : results.findings) {
    if (finding.checker != verdict.checker || finding.anomaly == unclassified_anomaly ||
        (finding.was_unlisted && edition <= fourth_dossier_edition))
      continue;
    located = true;
    if (edition > fourth_dossier_edition && finding.claim != claim_name::health)
      found.violated.insert(finding.claim);
    if (finding.diagnosis == "replica-divergence") found.violated.insert(claim_name::convergence);
    blame_faults(found, results, finding, claim);
  }
  if (!located) blame_faults(found, results, {.checker = verdict.checker}, claim);
  if (edition > second_dossier_edition &&
      (claim == claim_name::health || claim == claim_name::progress) &&
      std::ranges::any_of(results.faults, [](const FaultRecord& it) {
        return it.applied != never && is_crash(effects_of(it));
      }))
    found.doubts.emplace(claim_name::recovery,
                         "has a server that failed after a crash, which may be its cause");
  return found;
}

// An empty `checker` stands for any.
bool has_finding_of(const CampaignBug& bug, const Results& results, const std::string& checker) {
  return std::ranges::any_of(results.findings, [&](const RuledFinding& finding) {
    return (checker.empty() || finding.checker == checker) && !finding.was_unlisted &&
           (contains(bug.findings, finding.anomaly) || contains(bug.findings, finding.diagnosis));
  });
}

// Once a bug has shown, other checks may see its consequences, but only within its claims.
bool is_explained_by(const CampaignBug& bug, const Verdict& verdict, const Results& results,
                     int edition) {
  return has_finding_of(bug, results, verdict.checker) ||
         (has_finding_of(bug, results, "") &&
          contains(bug.claims, claim_of(verdict, results, edition)));
}

Waiver waiver_from(const KnownIssue& issue) {
  const std::string narrowed = (issue.diagnosis.empty() ? "" : ", diagnosis " + issue.diagnosis) +
                               (issue.text.empty() ? "" : ", text '" + issue.text + "'");
  return {plain(issue.fingerprint + narrowed, 500),
          plain(issue.reason, 500) + (issue.expires.empty() ? "" : "; until " + issue.expires)};
}

// A waiver of the campaign is a known issue like the run's own, and goes before it.
Results with_waivers_of(const CampaignJournal& journal, Results results) {
  std::vector<KnownIssue> given;
  for (const Waiver& it : journal.waivers)
    if (journal.subject.edition > fourth_dossier_edition || it.what.find('@') == it.what.npos)
      given.push_back({.fingerprint = it.what, .reason = it.reason});
  for (RuledFinding& finding : results.findings)
    if (std::ranges::any_of(given, [&](const KnownIssue& it) { return matches(it, finding); }))
      finding.waiver.reset();
  waive(results, given);
  return results;
}

// Those of all findings of a verdict; empty if one has none.
std::set<Waiver> waivers_of(const Verdict& verdict, const Results& results) {
  std::set<Waiver> used;
  if (is_waived(results, verdict))
    for (const RuledFinding& finding : results.findings)
      if (&results.verdicts[finding.check] == &verdict) used.insert(waiver_from(*finding.waiver));
  return used;
}

void note_defects(RunSummary& summary, const Results& results) {
  for (const RuledFinding& leading : leading_findings(results)) {
    if (leading.waiver) continue;
    std::vector<RuledFinding>& defect = summary.defects.emplace_back(1, leading);
    std::ranges::move(other_symptoms(results, leading), std::back_inserter(defect));
  }
}

// What would have made the run unknown keeps its claim from being held, as a violation does.
void note_waived_unknowns(RunSummary& summary, const Results& results) {
  for (const Tolerated& it : results.tolerated)
    for (const KnownIssue& issue : results.known_issues)
      if (it.rule == known_issue_rule && it.text == issue.reason)
        summary.waivers.insert(waiver_from(issue));
  for (const Claim& claim : results.claims)
    if (claim.status == ClaimStatus::waived && !summary.violated.contains(claim.name))
      summary.waived.insert(claim.name);
}

void note_violations(RunSummary& summary, const CampaignJournal& journal, const Results& of_run) {
  const Results results = with_waivers_of(journal, of_run);
  note_defects(summary, results);
  const int edition = journal.subject.edition;
  const CampaignBug* bug = journal.subject.bug_of(summary.row.recipe);
  std::set<std::string> unexplained;
  // Those that let an incident pass.
  for (const KnownIssue& issue : results.known_issues)
    if (contains(results.known_bugs, issue.reason)) summary.waivers.insert(waiver_from(issue));
  for (const Verdict& verdict : results.verdicts) {
    if (!has_finding(results, verdict)) continue;
    RunSummary found = violation_of(verdict, results, edition);
    std::set<Waiver> waivers = waivers_of(verdict, results);
    if (bug != nullptr && is_explained_by(*bug, verdict, results, edition)) {
      found.violated.insert(bug->claims.begin(), bug->claims.end());
      summary.known.insert(found.violated.begin(), found.violated.end());
      const auto named = std::ranges::find(journal.waivers, bug->name, &Waiver::what);
      if (named != journal.waivers.end()) waivers = {*named};
    } else if (waivers.empty()) {
      unexplained.insert(found.violated.begin(), found.violated.end());
      summary.doubts.merge(found.doubts);  // Its cause is open.
    }
    (waivers.empty() ? summary.violated : summary.waived).merge(found.violated);
    summary.waivers.merge(waivers);
    summary.anomalies.merge(found.anomalies);
  }
  std::erase_if(summary.known,
                [&](const std::string& claim) { return unexplained.contains(claim); });
}

// Returns whether a check of the system could not decide.
bool note_undecided(RunSummary& summary, const Results& results, int edition) {
  bool found = false;
  for (const Verdict& verdict : results.verdicts) {
    if (verdict.outcome == Outcome::valid || has_finding(results, verdict) ||
        is_allowed_by_model(results, verdict) || verdict.checker == completion_checker ||
        verdict.cause.is(cause_code::vacuous) || verdict.cause.is(not_shown_code) ||
        verdict.cause.is(cause_code::interrupted))
      continue;
    // A run that was cut short has no final reads.
    if (verdict.checker == final_reads_checker && has_verdict_of(results, completion_checker))
      continue;
    found = true;
    const std::string why = "is undecided: " + as_reason(verdict.cause, 200, edition);
    summary.doubts.emplace(claim_of_checker(verdict.checker), why);
    blame_faults(summary, results, {.checker = verdict.checker}, claim_of_checker(verdict.checker));
  }
  return found;
}

bool lacks_only_faults(const Results& results) {
  return results.vacuous.size() == 1 &&
         (results.vacuous[0] == "no fault took effect" || fault_shortfall(results));
}

// Each check accepted it, and only an experiment or a named fault is missing. Other runs may supply
// those, so what it did show counts.
bool is_partial_evidence(const JournalRun& run, const Results& results) {
  return results.coverage.exam && run.exit_code == exit_unknown && run.trouble.empty() &&
         results.cause.is(not_shown_code) && results.vacuous.empty() &&
         std::ranges::count(results.tolerated, known_issue_rule, &Tolerated::rule) == 0;
}

void classify_run(RunSummary& summary, const CampaignJournal& journal, const JournalRun& run,
                  const Results& results) {
  DossierRun& row = summary.row;
  const int edition = journal.subject.edition;
  row.detail = as_reason(results.sentence, 400, edition);
  // Its schedule and settings are made for one bug, so it is no evidence for a claim.
  const bool is_of_bug = journal.subject.bug_of(run.recipe) != nullptr;
  if (results.outcome == Outcome::invalid) {
    note_violations(summary, journal, results);
    note_waived_unknowns(summary, results);
    const bool is_waived = summary.violated.empty() && !summary.waived.empty();
    row.status = is_waived ? RunStatus::waived : RunStatus::violation;
    if (is_of_bug && !summary.known.empty()) return;  // It leaves other checks undecided.
    note_undecided(summary, results, edition);
    // If every check came to a verdict, the run is evidence for the claims that it has not
    // violated.
    if ((is_waived || edition > second_dossier_edition) && !is_of_bug && run.trouble.empty() &&
        results.vacuous.empty() &&
        std::ranges::count(results.verdicts, Outcome::unknown, &Verdict::outcome) == 0)
      count_evidence(summary, results, journal.subject);
    return;
  }
  if (note_undecided(summary, results, edition)) {
    row.status = RunStatus::unknown;
    summary.violated.clear();
    for (auto& [claim, why] : summary.doubts)
      why = "is undecided: " + as_reason(results.cause, 200, edition);
    return;
  }
  const auto is_valid = [](const Verdict& verdict) { return verdict.outcome == Outcome::valid; };
  const bool all_valid = std::ranges::all_of(results.verdicts, is_valid);
  if (run.exit_code == 0 && results.exit_code == 0 && results.outcome == Outcome::valid) {
    // Otherwise it lost writes, as the system allows itself.
    row.status = all_valid ? RunStatus::valid : RunStatus::no_evidence;
    if (!all_valid) return;
    note_waived_unknowns(summary, results);
    if (summary.waived.empty())
      row.detail.clear();
    else
      row.status = RunStatus::waived;
    if (!is_of_bug) count_evidence(summary, results, journal.subject);
  } else if (all_valid && is_partial_evidence(run, results)) {
    row.status = RunStatus::valid;
    if (!is_of_bug) count_evidence(summary, results, journal.subject);
  } else if (run.exit_code == exit_unknown &&
             (results.cause.is(not_shown_code) || (all_valid && lacks_only_faults(results)))) {
    row.status = RunStatus::no_evidence;
  } else if (!run.trouble.empty()) {
    row.detail = run.trouble;
  }
}

// ---- Controls ----

bool found_replayed_read(const Results& results, const std::set<std::int64_t>& replayed) {
  for (const Verdict& verdict : results.verdicts)
    for (const Counterexample& shown : verdict.counterexamples)
      for (const ShownCall& call : shown.calls)
        if (verdict.outcome == Outcome::invalid && replayed.contains(call.index)) return true;
  return false;
}

void classify_control(DossierRun& row, const JournalRun& run, const RunFiles& files, int edition) {
  const Results& results = *files.results;
  bool acted = !files.replayed.empty(), intended = found_replayed_read(results, files.replayed);
  std::string found = "the checker found the replayed response";
  if (run.recipe == control_name::lying_fsync) {
    acted =
        results.faults.size() >= 2 && std::ranges::all_of(results.faults, &FaultRecord::verified);
    Nanos power_lost{};
    for (const FaultRecord& fault : results.faults) power_lost = std::max(power_lost, fault.due);
    const std::uint64_t lost = results.lost_writes ? results.lost_writes->lost : 0;
    intended = lost > 0 && std::ranges::none_of(results.findings, [&](const RuledFinding& finding) {
                 return finding.at < power_lost && !finding.was_unlisted;
               });
    found = "at least " + counted(lost, "acknowledged write") + " lost";
  }
  if (!run.trouble.empty() && !(acted && intended)) return;  // It was cut short.
  if (results.outcome == Outcome::invalid) {
    row.status = acted && intended ? RunStatus::control_red : RunStatus::control_failed;
    row.detail = acted && intended
                     ? "red, as intended: " + found
                     : "red for another reason: " + as_reason(results.sentence, 300, edition);
  } else if (acted && run.exit_code == 0) {
    row.status = RunStatus::control_failed;
    row.detail = "stayed green: the test did not notice the fault";
  } else {
    row.detail =
        acted ? as_reason(results.sentence, 300, edition) : "its fault did not take effect";
  }
}

}  // namespace

bool is_control(const std::string& recipe) { return recipe.starts_with("control-"); }

std::string certificate_conflict(const VerifierAnswer& answer, const Results& results) {
  if (answer.exit_code == 1) return "clew-verify rejects its certificate: " + answer.text;
  if (answer.exit_code != 0) return {};
  // The certificate is that of the workload's first checker.
  const Outcome proven = answer.text.starts_with("valid") ? Outcome::valid : Outcome::invalid;
  const Outcome stated = results.verdicts.empty() ? Outcome::unknown : results.verdicts[0].outcome;
  const bool hidden = proven == Outcome::invalid && results.outcome != Outcome::invalid &&
                      !judged_by_weaker(results);
  if (!hidden && (stated == proven || (stated == Outcome::unknown && proven == Outcome::valid)))
    return {};
  return "its certificate proves the history " + std::string(to_string(proven)) +
         ", and its results say otherwise";
}

RunSummary summarize_run(const CampaignJournal& journal, const JournalRun& run,
                         const RunFiles& files) {
  RunSummary summary{.row = {.id = journal.run_id(run.number),
                             .recipe = run.recipe,
                             .detail = run.ended ? run.trouble : "it has not ended",
                             .nodes = run.nodes,
                             .seed = run.seed,
                             .load = run.load,
                             .certified = run.verifier.exit_code == 0,
                             .certificate = run.verifier.text}};
  DossierRun& row = summary.row;
  std::string damage = files.damage;
  if (files.results != nullptr && damage.empty()) {
    const Results& results = *files.results;
    row.operations = results.ops.total();
    row.faults = static_cast<std::uint64_t>(
        std::ranges::count(results.faults, true, &FaultRecord::verified));
    row.repeat = results.repeat_command;
    for (const auto& [name, text] : results.environment)
      if (name == "server settings") row.settings = text;
    if (is_control(run.recipe)) {
      classify_control(row, run, files, journal.subject.edition);
    } else {
      classify_run(summary, journal, run, results);
      if (run.recipe == simulated_recipe || run.recipe == matrix_recipe) {
        summary.is_evidence = false;
        row.detail =
            (run.recipe == matrix_recipe ? "in a matrix: " : "in the simulator: ") + row.detail;
      }
      // Writes stalled with a minority down, or succeeded with a majority down.
      if (!results.recovery.broken_claims.empty() && summary.known.empty() &&
          !summary.waived.contains(claim_name::progress))
        summary.doubts.emplace(claim_name::progress,
                               "casts doubt on it: " + results.recovery.broken_claims.front());
    }
    damage = certificate_conflict(run.verifier, results);
  }
  if (row.detail.empty() && row.status == RunStatus::no_verdict)
    row.detail = "it ended with exit code " + std::to_string(run.exit_code);
  if (run.exit_code == exit_violation && !is_control(run.recipe) && summary.violated.empty() &&
      summary.waived.empty()) {
    // Losing its results does not undo a violation, but leaves open which claim it was of.
    damage = "it reported a violation, and " + (damage.empty() ? "its results have none" : damage);
    summary.violated = {claim_name::linearizability};
    summary.anomalies = {"unknown"};
  }
  if (damage.empty()) return summary;
  row.status = is_control(run.recipe)     ? RunStatus::control_failed
               : summary.violated.empty() ? RunStatus::unknown
                                          : RunStatus::violation;
  row.detail = damage;
  row.certified = summary.is_evidence = false;
  summary.doubts = {{claim_name::every, "cannot be trusted: " + damage}};
  return summary;
}

bool awaits_repetition(const CampaignShard& shard, std::size_t index) {
  const DossierRun& run = shard.runs[index].row;
  return run.status == RunStatus::no_verdict &&
         std::none_of(shard.runs.begin() + static_cast<std::ptrdiff_t>(index), shard.runs.end(),
                      [&](const RunSummary& later) {
                        return later.row.recipe == run.recipe && later.row.nodes == run.nodes &&
                               later.row.status != RunStatus::no_verdict;
                      });
}

}  // namespace clew
