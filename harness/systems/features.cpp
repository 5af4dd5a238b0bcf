#include "harness/systems/features.h"

#include <map>

#include "harness/util/nearest.h"
#include "harness/util/text.h"

namespace clew {
namespace {

constexpr const char* gray_failures_claim = "gray-failures";

// Each feature, with the families, faults, situations and claims that need it.
const std::map<std::string, std::vector<std::string>>& needs_by_feature() {
  static const std::map<std::string, std::vector<std::string>> all{
      {"compaction", {"compaction", "compact", "defragment"}},
      {"equal-nodes", {}},  // See Roster::has_equal_nodes.
      {"failover", {"election", "log-truncated", gray_failures_claim}},
      {"gray-failure-tolerance", {gray_failures_claim}},
      {"independent-groups", {}},  // See Roster::groups_need_cluster.
      {"leader", {"election", "log-truncated", "one-leader"}},
      {"leases", {"leases", "overwrites", "expiry"}},
      {"majority-elections", {}},  // See the experiments that need votes.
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
  for (const auto& [name, needs] : needs_by_feature()) names.push_back(name);
  return names;
}

std::vector<std::string> optional_claim_names() { return {gray_failures_claim}; }

std::string needed_feature(const std::vector<std::string>& features, std::string_view name) {
  for (const auto& [feature, needs] : needs_by_feature())
    if (contains(features, feature) && contains(needs, name.substr(0, name.find('+'))))
      return feature;
  return {};
}

bool lacks(const SystemFacts& facts, std::string_view name) {
  return !needed_feature(facts.lacks, name).empty();
}

}  // namespace clew
