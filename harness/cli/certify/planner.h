#pragma once

#include <span>
#include <string>

#include "harness/cli/certify/recipes.h"
#include "harness/cli/certify/run_summary.h"

namespace clew {

// What a shard does next. With neither a recipe nor a run to minimize, its budget is used up.
struct CampaignStep {
  const Recipe* recipe = nullptr;
  int nodes = 0;
  int minimize = 0;  // The number of a run.
  Nanos time{};      // Of the load, or for minimizing.
  std::string why{};
};

// In this order: the controls, runs that had no verdict, evidence that a claim still lacks,
// minimizing a new failure, and then the search for violations.
CampaignStep plan_step(std::span<const Recipe> recipes, const CampaignShard& shard, Nanos left);

}  // namespace clew
