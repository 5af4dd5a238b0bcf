#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "harness/fault_effects.h"
#include "reports/results/claim_definitions.h"

namespace clew {

struct Results;

// What one run adds to the claims.
struct ClaimEvidence {
  std::map<std::string, std::uint64_t> counts{};  // By evidence_name; a zero may be missing.
  // Cluster size and index of the partial networks in which writes succeeded with a connected
  // majority. One that several runs had counts once.
  std::set<std::pair<std::size_t, std::size_t>> networks{};

  std::uint64_t operator[](const std::string& name) const {
    const auto found = counts.find(name);
    return found == counts.end() ? 0 : found->second;
  }
};

// `upgrades_per_node`: from the first version to the last.
ClaimEvidence evidence_of(const Results& results, int upgrades_per_node = 1);

bool is_crash(const FaultEffects& effects);
bool has_verdict_of(const Results& results, std::string_view checker);

}  // namespace clew
