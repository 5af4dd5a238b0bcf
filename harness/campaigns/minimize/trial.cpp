#include "harness/campaigns/minimize/trial.h"

#include <algorithm>

#include "harness/io/atomic_file.h"
#include "nemesis/schedule/schedule_file.h"
#include "reports/results/causes.h"
#include "reports/results/defects.h"
#include "reports/results/suspects.h"
#include "reports/results/waivers.h"

namespace clew {
namespace {

// The likeliest fault of each window alone, then those of the first window together.
std::vector<std::vector<std::string>> suspect_sets(const Results& results) {
  constexpr std::size_t most_single = 3, most_together = 6;
  std::vector<std::vector<std::string>> sets;
  const std::vector<RuledFinding> findings = leading_findings(results);
  for (const RuledFinding& finding : findings)
    if (const auto all = suspects(results, finding); !all.empty() && sets.size() < most_single)
      sets.push_back({all.front()->id});
  if (findings.empty()) return sets;
  std::vector<std::string> together;
  for (const FaultRecord* fault : suspects(results, findings.front()))
    if (together.size() < std::min(findings.front().window.faults.size(), most_together))
      together.push_back(fault->id);
  if (together.size() > 1) sets.push_back(together);
  return sets;
}

}  // namespace

FailedPlan failure_of(const RunPlan& plan, const Results& results) {
  Nanos symptom = never;
  for (const RuledFinding& finding : results.findings) symptom = std::min(symptom, finding.at);
  FailedPlan failure{plan, results.faults, symptom, suspect_sets(results), results.leaders};
  // With fewer rounds or another seed, other groups would have their turns.
  for (FaultRecord& step : failure.plan.schedule)
    if (const FaultRecord* played = failure.applied(step.id)) step.group = played->group;
  return failure;
}

Trial judge_trial(const RunPlan& plan, const RunRecord& run, const Results& wanted) {
  using enum Trial::Outcome;
  if (run.outcome == RunOutcome::stopped) return {stopped, {}, run.took};
  if (run.outcome == RunOutcome::not_started) return {impossible, {}, run.took};
  if (!run.results || (run.outcome != RunOutcome::failed && !is_waived(*run.results)))
    return {passed, {}, run.took};
  // The failure may have been waived since it was recorded.
  Results seen = *run.results;
  for (RuledFinding& finding : seen.findings) finding.waiver.reset();
  waive(seen, seen.known_issues = wanted.known_issues);
  if (is_waived(seen)) return {passed, {}, run.took};
  if (!fail_alike(wanted, seen)) return {other, {}, run.took};
  return {stands_for(identity_of(seen), identity_of(wanted)) ? same : milder,
          failure_of(plan, seen), run.took};
}

RunRecord launch_plan(const TestArguments& test, const RunPlan& plan,
                      const std::filesystem::path& scratch, ChildCommand limits,
                      const std::stop_token& stop) {
  write_file_atomically(scratch / "schedule.toml", schedule_to_toml(plan.schedule));
  limits.words = command_for(test, plan, scratch / "schedule.toml").arguments(limits.words);
  return launch_trial(std::move(limits), scratch, stop);
}

}  // namespace clew
