#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <vector>

#include "harness/campaigns/certify/run_summary.h"

namespace clew {

struct RunSpec;

// The claims that it attacks follow from the effects of its steps.
CampaignScenario campaign_scenario(const std::string& name);

// Gives `subject` the scenarios that this default run can have, and leaves out the others.
void add_scenarios(CampaignSubject& subject, const RunSpec& spec);

struct ScenarioEvidence {
  CampaignScenario scenario{};
  ScenarioRounds rounds{};
  bool is_spared = false;  // The system restarts too slowly for it, so no claim needs it.

  // A step may wait for an event that this system never has. The dossier names such scenarios.
  bool suffices() const { return rounds.completed > 0 || rounds.played >= 3; }
};

// For each scenario of the campaign.
std::vector<ScenarioEvidence> scenario_evidence(std::span<const CampaignShard> shards);

// Those that a claim needs, and that the shard has not run enough.
std::vector<std::string> missing_scenarios(const CampaignShard& shard);

// What the next run of the `scenarios_recipe` names. Those that need a quick recovery wait until a
// default run has measured it.
std::vector<std::string> scenarios_to_run(const CampaignShard& shard);

// The runs of the `scenarios_recipe` that added no round to a missing scenario.
std::size_t fruitless_scenario_runs(const CampaignShard& shard);

}  // namespace clew
