#include "harness/campaigns/explore/tally.h"

#include <algorithm>

#include "checkers/ruling/rules.h"
#include "harness/analysis/claims.h"
#include "harness/campaigns/explore/tuning.h"
#include "harness/fault_uses.h"
#include "harness/util/exit_codes.h"
#include "harness/util/nearest.h"
#include "reports/results/exam.h"
#include "reports/results/main_gaps.h"
#include "reports/results/tolerated.h"
#include "reports/results/waivers.h"

namespace clew::explore {
namespace {

constexpr std::size_t most_troubles = 20;

void add_coverage(Exploration& exploration, const Results& results) {
  for (const Reached& reached : results.coverage.situations) {
    auto same = std::ranges::find(exploration.situations, reached.name, &Reached::name);
    if (same == exploration.situations.end())
      same = exploration.situations.insert(same, {reached.name, reached.what});
    if (reached.count > 0) exploration.reached_after.try_emplace(reached.name, exploration.took);
    same->count += reached.count;
  }
  for (const FaultRecord& fault : results.faults)
    if (!uses_of(fault).is_marker)
      exploration.faults[fault.fault + (fault.kind.empty() ? "" : ":" + fault.kind)] +=
          fault.verified ? 1 : 0;

  // Situations and faults are listed above.
  std::vector<Untested> gaps = results.coverage.untested;
  std::erase_if(gaps, [](const Untested& gap) {
    return gap.code == gap_code::situations || gap.code.starts_with("fault:");
  });
  for (Untested& gap : main_gaps_of(results)) {
    // The other remedies are options of a single run.
    if (!gap.enable.empty() && !gap.enable.starts_with('['))
      gap.enable = "a longer --budget, with the default --nemesis";
    gaps.push_back(std::move(gap));
  }
  merge_gaps(exploration, gaps);
}

// No run plays every experiment, so the search merges their exams and not their statuses.
void add_claims(Exploration& exploration, const Results& results) {
  const std::vector<Claim> checked = checked_claims(results);
  std::optional<Exam> exam = results.coverage.exam;
  // An experiment shows nothing if a check that it could have failed did not decide.
  for (const Claim& claim : checked)
    if (exam && claim.status == ClaimStatus::not_shown)
      for (ExperimentResult& it : exam->experiments)
        if (it.status == ExperimentResult::Status::met && contains(it.claims, claim.name))
          it = {.name = it.name, .claims = it.claims, .cases = it.cases, .why = claim.reason};
  merge_claims(exploration.claims, checked);
  merge_exam(exploration.exam, exam);
}

int exit_code_of(const RunRecord& run) {
  return run.outcome == RunOutcome::overdue ? 2 : run.exit_code;
}

// Such as a cluster that did not start, or a crash that a fault may or may not explain.
bool is_abnormal(const RunRecord& trial) {
  if (!trial.results) return true;
  const Results& results = *trial.results;
  return std::ranges::any_of(results.verdicts, [&](const Verdict& verdict) {
    const std::optional<Cause> doubt = doubt_of(results, verdict);
    return doubt && !is_lack_of_evidence(*doubt) && !verdict.cause.empty();
  });
}

std::string reason_of(const RunRecord& trial) {
  if (trial.results && !trial.results->sentence.empty()) return trial.results->sentence;
  if (!trial.message.empty()) return trial.message;
  return "it exited with " + std::to_string(exit_code_of(trial)) + " and left no message";
}

void add_trouble(Exploration& exploration, const RunRecord& trial,
                 const std::function<std::string()>& command,
                 const std::function<std::filesystem::path()>& store) {
  const bool is_overdue = trial.outcome == RunOutcome::overdue;
  // More time helps only if the budget has ended the run, and not its own limit.
  const bool lacks_budget = exploration.runs.empty() && trial.took < longest_simulation;
  const std::string text =
      is_overdue ? "it " + describe_unfinished(trial) +
                       (lacks_budget ? "; no run has finished, so try a longer --budget" : "")
                 : reason_of(trial);
  const std::string pattern =
      is_overdue ? ExploredTrouble::overdue
                 : text_pattern(trial.results ? trial.results->cause.code() : text);
  auto& troubles = exploration.troubles;
  auto same = std::ranges::find(troubles, pattern, &ExploredTrouble::pattern);
  if (same == troubles.end() && troubles.size() >= most_troubles && !is_overdue &&
      (exploration.has_abnormal_run() || !is_abnormal(trial)))
    return;
  if (same == troubles.end())
    same = troubles.insert(same,
                           {pattern, text, exit_code_of(trial), 0, command(), {}, false, store()});
  else if (same->others.size() < OtherRun::most_kept)
    same->others.push_back({text, command(), store()});
  ++same->runs;
  same->is_abnormal = same->is_abnormal || is_abnormal(trial);
}

}  // namespace

Nanos longest_usual_run(const Exploration& exploration) {
  constexpr int overdue_factor = 5;
  // The first few runs may all have been light.
  Nanos longest = !exploration.is_simulated
                      ? tuning::lab_run
                      : std::chrono::seconds(exploration.runs.empty() ? 12 : 4);
  for (const Exploration::Run& run : exploration.runs) longest = std::max(longest, run.took);
  return overdue_factor * longest;
}

void count_run(Exploration& exploration, const RunPlan& plan, RunRecord trial,
               const std::function<std::string()>& command,
               const std::function<std::filesystem::path()>& store) {
  if (trial.outcome == RunOutcome::stopped) {
    if (trial.was_only_slow || trial.took <= longest_usual_run(exploration))
      return void(++exploration.cut_off);
    trial.outcome = RunOutcome::overdue;
  }
  if (trial.outcome == RunOutcome::passed) {
    ++exploration.passed;
  } else if (trial.outcome == RunOutcome::failed) {
    ++exploration.failed;
  } else {
    ++exploration.inconclusive;
    add_trouble(exploration, trial, command, store);
  }
  if (exploration.runs.size() < Exploration::most_listed_runs)
    exploration.runs.push_back({plan.seed, exit_code_of(trial), trial.took});
  if (!trial.results) return;
  const Results& results = *trial.results;
  exploration.virtual_time += results.duration;
  exploration.operations += results.ops.total();
  exploration.elections += static_cast<std::uint64_t>(results.leader_changes);
  if (trial.outcome == RunOutcome::passed && has_waived_findings(results))
    ++exploration.waived[waiver_reasons(results)];
  add_claims(exploration, results);
  add_coverage(exploration, results);
  merge_tolerated(exploration.tolerated, results.tolerated);
  for (Tolerated& group : exploration.tolerated)
    if (group.command.empty()) group.command = command();
}

}  // namespace clew::explore
