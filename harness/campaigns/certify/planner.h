#pragma once

#include <span>
#include <string>

#include "harness/campaigns/certify/recipes.h"
#include "harness/campaigns/certify/run_summary.h"

namespace clew {

// What a shard does next. With neither a recipe nor a run to minimize, its budget is used up.
struct CampaignStep {
  const Recipe* recipe = nullptr;
  int nodes = 0;
  int minimize = 0;  // The number of a run.
  Nanos time{};      // Of the load, or for minimizing.
  std::string why{};
  std::vector<std::string> scenarios{};  // For the `scenarios_recipe`.
};

// In this order: the controls, published bugs, runs that had no verdict, evidence that a claim
// still lacks, minimizing a new failure, and then the search for violations.
CampaignStep plan_step(std::span<const Recipe> recipes, const CampaignShard& shard, Nanos left);

// A budget, in whole minutes, that should also have time for the controls, published bugs and
// evidence that the shard still lacks. Zero if it lacks none that more time would bring.
Nanos budget_needed(std::span<const Recipe> recipes, const CampaignShard& shard);

}  // namespace clew
