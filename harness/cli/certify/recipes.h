#pragma once

#include <string>
#include <vector>

#include "harness/cli/certify/journal.h"

namespace clew {

// One kind of run that a campaign can choose.
struct Recipe {
  std::string name{};
  std::vector<std::string> options{};            // Of clew test.
  std::string (*schedule)(int nodes) = nullptr;  // In place of --nemesis, as TOML.
  std::vector<int> sizes{};                      // Numbers of nodes, in turn.
  Nanos shortest{}, longest{};                   // Of the load.
  int weight = 1;                       // Its share of the time that is left for searching.
  std::vector<std::string> supplies{};  // Evidence that it is good for.
  std::vector<std::string> aims{};      // If any, it runs only while one is not reached.
  bool upgrades = false;                // It starts with the first version, not the last.
};

// The controls come first. `workloads`: those that fit the system. Some may be impossible for this
// system or machine.
std::vector<Recipe> campaign_recipes(const CampaignSubject& subject,
                                     const std::vector<std::string>& workloads);

}  // namespace clew
