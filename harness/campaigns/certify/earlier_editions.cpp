#include "harness/campaigns/certify/earlier_editions.h"

#include <algorithm>

#include "checkers/oracles/claims.h"
#include "reports/certification/dossier.h"
#include "reports/results/results.h"

namespace clew {
namespace {

constexpr const char* largest_minority = "largest-minority";

}  // namespace

std::vector<ClaimDefinition> claims_of_edition(int edition) {
  std::vector<ClaimDefinition> claims = claim_definitions();
  if (edition > fourth_dossier_edition) return claims;
  std::erase_if(claims, [&](const ClaimDefinition& it) {
    const std::string_view name = it.name;
    return name == claim_name::gray_failures ||
           (name == claim_name::recovery && edition <= second_dossier_edition);
  });
  std::ranges::find(claims, std::string_view(claim_name::progress), &ClaimDefinition::name)
      ->evidence = {
      {largest_minority, "periods with (n−1)/2 nodes down in which writes succeeded", 2},
      {evidence_name::networks, "different partial networks with a majority in which they did", 3}};
  return claims;
}

void count_as_before(ClaimEvidence& evidence, const Results& results) {
  const std::size_t minority = results.nodes.empty() ? 0 : (results.nodes.size() - 1) / 2;
  const bool has_other_sizes = std::ranges::any_of(results.faults, [&](const FaultRecord& fault) {
    return fault.verified && effects_of(fault).stops_nodes &&
           nodes_hit(fault.hit).size() != minority;
  });
  if (!has_other_sizes && results.recovery.broken_claims.empty())
    evidence.counts[largest_minority] = results.recovery.minority_down;
  if (!has_verdict_of(results, "leaders")) evidence.counts.erase(evidence_name::elections);
}

}  // namespace clew
