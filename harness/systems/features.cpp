#include "harness/systems/features.h"

#include <algorithm>
#include <map>

#include "harness/util/nearest.h"
#include "harness/util/text.h"

namespace clew {
namespace {

constexpr const char* gray_failures_claim = "gray-failures";

// Each feature, with the families, faults, situations and claims that need it.
const std::map<std::string, std::vector<std::string>>& features() {
  static const std::map<std::string, std::vector<std::string>> all{
      {"compaction", {"compaction", "compact", "defragment"}},
      {"equal-nodes", {}},  // See Roster::has_equal_nodes.
      {"failover", {"election", "log-truncated", gray_failures_claim}},
      {"gray-failure-tolerance", {gray_failures_claim}},
      {"independent-groups", {}},  // See Roster::groups_need_cluster.
      {"leader", {"election", "log-truncated"}},
      {"leases", {"leases", "overwrites", "expiry"}},
      {"membership", {"membership", "membership-change", "even-size"}},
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

std::vector<std::string> optional_claim_names() { return {gray_failures_claim}; }

bool lacks(const SystemFacts& facts, std::string_view name) {
  return std::ranges::any_of(features(), [&](const auto& feature) {
    return contains(facts.lacks, feature.first) &&
           contains(feature.second, name.substr(0, name.find('+')));
  });
}

}  // namespace clew
