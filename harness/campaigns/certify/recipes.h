#pragma once

#include <string>
#include <vector>

#include "harness/campaigns/certify/journal.h"

namespace clew {

// One kind of run that a campaign can choose.
struct Recipe {
  std::string name{};
  std::vector<std::string> options{};   // Of clew test.
  std::string schedule{};               // In place of --nemesis, as TOML.
  std::vector<int> sizes{};             // Numbers of nodes, in turn.
  Nanos shortest{}, longest{};          // Of the load.
  int weight = 1;                       // Its share of the time that is left for searching.
  std::vector<std::string> supplies{};  // Evidence that it is good for.
  std::vector<std::string> aims{};      // If any, it runs only while one is not reached.
  bool upgrades = false;                // It starts with the first version, not the last.
  std::string bug{};  // The published bug whose options it has; they win over the user's.
};

// `clew test` without options. It plays every experiment.
inline constexpr const char* default_recipe = "default";
// It runs the scenarios that the planner names.
inline constexpr const char* scenarios_recipe = "scenarios";

// The controls come first. `workloads`: those that fit the system. Some may be impossible for this
// system or machine. Those of published bugs are not among them.
std::vector<Recipe> campaign_recipes(const CampaignSubject& subject,
                                     const std::vector<std::string>& workloads);

}  // namespace clew
