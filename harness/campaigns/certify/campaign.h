#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/campaigns/shards/shard.h"
#include "harness/cli/voice.h"
#include "reports/certification/dossier.h"

namespace clew {

struct CampaignArguments {
  std::string system{};
  std::vector<std::string> options{};  // Of clew test, for every run.
  Nanos budget{};
  std::string store = "store";
  ShardOptions shards{};  // Resolved.
  std::optional<std::uint64_t> seed{};
  std::vector<Waiver> waivers{};
  std::vector<std::string> matrices{};  // The names of batches in the store.
  std::optional<Nanos>
      simulate{};  // Nothing: a share of the budget, once the claims have their evidence.
};

// "etcd-20418=REASON", as --waive takes it. Throws UsageError.
Waiver parse_waiver(const std::string& text);

// Runs or resumes one shard. If it is the only one, writes the dossier. Returns the exit code.
int run_campaign(const CampaignArguments& arguments, const Voice& voice);

// Prints the recipes that a campaign would choose from. Fetches and starts nothing.
void print_campaign_plan(const CampaignArguments& arguments, bool as_json);

}  // namespace clew
