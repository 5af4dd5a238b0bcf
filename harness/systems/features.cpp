#include "harness/systems/features.h"

#include <algorithm>
#include <map>

#include "checkers/oracles/claims.h"
#include "harness/system.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"

namespace clew {
namespace {

constexpr const char* nothing_on_disk = "its servers keep nothing on disk";

// Each feature, with the families, faults, situations and claims that need it.
const std::map<std::string, std::vector<std::string>>& features() {
  static const std::map<std::string, std::vector<std::string>> all{
      {"compaction", {"compaction", "compact", "defragment"}},
      {"equal-nodes", {}},  // See Roster::has_equal_nodes.
      {"failover", {"election", "log-truncated", claim_name::gray_failures}},
      {"gray-failure-tolerance", {claim_name::gray_failures}},
      {"independent-groups", {}},  // See Roster::groups_need_cluster.
      {"leader", {"election", "log-truncated", claim_name::one_leader}},
      {"leases", {"leases", "overwrites", "expiry"}},
      {"membership", {claim_name::membership, "membership-change", "even-size"}},
      {"persistence", {}},  // It turns faults off instead: see FaultLimits.
      {"revisions", {"old-revisions", "queries", "nested-transactions", "churn"}},
      {"skew-tolerance", {}},  // Like persistence.
      {"snapshots", {"snapshot-taken", "snapshot-transfer", "snapshot-installed"}},
      {"transactions",
       {"transactions", "invalid-transactions", "nested-transactions", "repeated-writes"}},
      {"watches", {"watches", "progress", "filters", "backlog", "crowds"}}};
  return all;
}

}  // namespace

std::vector<std::string> feature_names() {
  std::vector<std::string> names;
  for (const auto& [name, needs] : features()) names.push_back(name);
  return names;
}

std::string why_not_durable(const System& system) {
  if (const Promise promise = system.promise(true); promise.level == Guaranteed::lost_writes)
    return promise.words.empty() ? "it may lose writes" : promise.words;
  return contains(system.facts().lacks, "persistence") ? nothing_on_disk : "";
}

std::map<std::string, std::string> unclaimed(const std::vector<std::string>& lacks,
                                             const std::string& not_durable) {
  std::map<std::string, std::string> all;
  if (!not_durable.empty())
    all[claim_name::durability] = "the system does not promise it: " + not_durable;
  if (contains(lacks, "persistence")) all[claim_name::recovery] = nothing_on_disk;
  for (const char* claim :
       {claim_name::one_leader, claim_name::membership, claim_name::gray_failures})
    for (const auto& [feature, needs] : features())
      if (contains(lacks, feature) && contains(needs, claim))
        all.emplace(claim, "the system has no " + feature + ", according to its facts");
  return all;
}

std::vector<std::string> optional_claim_names() { return {claim_name::gray_failures}; }

bool lacks(const SystemFacts& facts, std::string_view name) {
  return std::ranges::any_of(features(), [&](const auto& feature) {
    return contains(facts.lacks, feature.first) &&
           contains(feature.second, name.substr(0, name.find('+')));
  });
}

}  // namespace clew
