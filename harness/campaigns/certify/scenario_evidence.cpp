#include "harness/campaigns/certify/scenario_evidence.h"

#include <algorithm>
#include <set>

#include "harness/campaigns/certify/recipes.h"
#include "harness/fault_effects.h"
#include "harness/run/spec.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"
#include "nemesis/schedule/optional_steps.h"
#include "nemesis/schedule/recovery_check.h"
#include "nemesis/schedule/scenarios.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

bool provokes_election(const FaultRecord& step, const FaultEffects& effects) {
  const bool hits_leader = TargetParts(step.target).from[0] == "leader" || step.target == "all";
  return step.on.event == trigger_event::leader || step.until.event == trigger_event::leader ||
         effects.needs_voter || (hits_leader && !effects.clients_only && !effects.compacts);
}

bool has_gap(const RunSummary& run, const std::string& code) {
  return std::ranges::count(run.untested, code, &Untested::code) > 0;
}

// Returns whether it added to a scenario that was missing.
bool add_rounds(std::vector<ScenarioEvidence>& all, const RunSummary& run) {
  bool helped = false;
  for (ScenarioEvidence& it : all) {
    const auto rounds = run.scenarios.find(it.scenario.name);
    if (!run.is_evidence || rounds == run.scenarios.end()) continue;
    helped = helped || !it.suffices();
    it.rounds.played += rounds->second.played;
    it.rounds.completed += rounds->second.completed;
  }
  return helped;
}

std::vector<ScenarioEvidence> without_rounds(const CampaignSubject& subject) {
  std::vector<ScenarioEvidence> all;
  all.reserve(subject.scenarios.size());
  for (const CampaignScenario& scenario : subject.scenarios) all.push_back({scenario});
  return all;
}

// Only a default run decides whether the system is quick enough; one that names scenarios does not.
bool has_recovered_quickly(const RunSummary& run) {
  return run.is_evidence && run.row.recipe == default_recipe &&
         !has_gap(run, gap_code::slow_recovery);
}

}  // namespace

CampaignScenario campaign_scenario(const std::string& name) {
  std::set<std::string> claims{claim_name::linearizability};  // Any of them can end in that.
  CampaignScenario scenario{.name = name};
  if (scenario_traits(name).needs_snapshot) claims.insert(claim_name::convergence);
  for (const FaultRecord& step : required_steps(name)) {
    const FaultEffects effects = effects_of(step);
    if (effects.restarts_servers || effects.may_crash_server)
      claims.insert({claim_name::recovery, claim_name::durability, claim_name::convergence,
                     claim_name::health});
    if (effects.compacts) claims.insert(claim_name::convergence);
    if (effects.changes_membership) claims.insert(claim_name::membership);
    if (provokes_election(step, effects))
      claims.insert({claim_name::one_leader, claim_name::progress});
    if (demands_recovery(step)) {
      claims.insert(claim_name::progress);
      scenario.needs_quick_recovery = true;
    }
  }
  scenario.claims.assign(claims.begin(), claims.end());
  return scenario;
}

void add_scenarios(CampaignSubject& subject, const RunSpec& spec) {
  const bool is_steered = !spec.scenarios.empty();
  std::vector<std::string> names = scenarios_to_play(spec.scenarios, spec.checks_recovery);
  std::vector<std::string> others =
      is_steered ? scenarios_to_play(spec.scenarios, true) : scenario_names();
  std::ranges::sort(names);
  for (const std::string& name : names) {
    subject.scenarios.push_back(campaign_scenario(name));
    std::erase(others, name);
  }
  subject.left_out.insert(subject.left_out.end(), spec.unplayable_scenarios.begin(),
                          spec.unplayable_scenarios.end());
  if (!others.empty())
    subject.left_out.push_back(
        {"the scenarios " + join(others, ", "),
         is_steered ? why_no_recovery_check
                    : "they need a leader that clew knows, or faults that this cluster lacks"});
}

std::vector<ScenarioEvidence> scenario_evidence(std::span<const CampaignShard> shards) {
  std::vector<ScenarioEvidence> all = without_rounds(shards.front().journal.subject);
  bool slow = false, quick = false;
  for (const CampaignShard& shard : shards)
    for (const RunSummary& run : shard.runs) {
      add_rounds(all, run);
      slow = slow || has_gap(run, gap_code::slow_recovery);
      quick = quick || has_recovered_quickly(run);
    }
  for (ScenarioEvidence& it : all)
    it.is_spared = it.scenario.needs_quick_recovery && slow && !quick && !it.suffices();
  return all;
}

std::vector<std::string> missing_scenarios(const CampaignShard& shard) {
  std::vector<std::string> names;
  for (const ScenarioEvidence& it : scenario_evidence({&shard, 1}))
    if (!it.suffices() && !it.is_spared) names.push_back(it.scenario.name);
  return names;
}

std::vector<std::string> scenarios_to_run(const CampaignShard& shard) {
  const std::vector<CampaignScenario>& all = shard.journal.subject.scenarios;
  const std::vector<std::string> missing = missing_scenarios(shard);
  // They would accuse a system that is merely slow.
  const bool is_quick = std::ranges::any_of(shard.runs, has_recovered_quickly);
  std::vector<std::string> names;
  for (const CampaignScenario& it : all)
    if (contains(missing, it.name) && (is_quick || !it.needs_quick_recovery))
      names.push_back(it.name);
  return names;
}

std::size_t fruitless_scenario_runs(const CampaignShard& shard) {
  std::vector<ScenarioEvidence> all = without_rounds(shard.journal.subject);
  std::size_t count = 0;
  for (const RunSummary& run : shard.runs)
    if (!add_rounds(all, run) && run.row.recipe == scenarios_recipe &&
        run.row.status != RunStatus::no_verdict)
      ++count;
  return count;
}

}  // namespace clew
