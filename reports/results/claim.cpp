#include "reports/results/claim.h"

#include <algorithm>
#include <array>

#include "checkers/oracles/claims.h"
#include "harness/util/text.h"
#include "reports/results/claim_definitions.h"
#include "reports/wording.h"

namespace clew {
namespace {

// The one that prevails when runs are merged comes first.
constexpr std::array status_order{ClaimStatus::violated,   ClaimStatus::waived,
                                  ClaimStatus::held,       ClaimStatus::not_shown,
                                  ClaimStatus::not_tested, ClaimStatus::not_applicable};

// Nobody should read "not tested: linearizability" as if the history had not been checked.
std::string name_in_line(const Claim& claim) {
  std::string name = plain(claim.name, 40);
  if (claim.status == ClaimStatus::held) return name + " (" + grouped(claim.count) + ")";
  if (claim.status == ClaimStatus::not_tested && claim.count > 0 &&
      claim.name == claim_name::linearizability)
    return name + " (" + plain(claim.reason.substr(0, claim.reason.find(": ")), 120) + ")";
  return name;
}

}  // namespace

std::string_view to_string(ClaimStatus status) {
  static constexpr std::array names{"held",           "violated", "not-tested",
                                    "not-applicable", "waived",   "not-shown"};
  return names.at(static_cast<std::size_t>(status));
}

std::string status_words(ClaimStatus status) {
  return replace_all(std::string(to_string(status)), "-", " ");
}

std::optional<ClaimStatus> claim_status(std::string_view name) {
  for (const ClaimStatus status : status_order)
    if (to_string(status) == name) return status;
  return std::nullopt;
}

std::string claim_statement(std::string_view name) {
  const ClaimDefinition* definition = claim_definition(name);
  return definition == nullptr ? "" : definition->statement;
}

void merge_claims(std::vector<Claim>& all, const std::vector<Claim>& more) {
  for (const Claim& claim : more) {
    const auto same = std::ranges::find(all, claim.name, &Claim::name);
    if (same == all.end()) {
      all.push_back(claim);
      continue;
    }
    const std::uint64_t count = same->count + claim.count;
    if (std::ranges::find(status_order, claim.status) <
        std::ranges::find(status_order, same->status))
      *same = claim;
    same->count = count;
  }
}

std::string claim_evidence(const Claim& claim) {
  const std::string met = plain(join(claim.experiments, ", "), 600);
  return (claim.status == ClaimStatus::held
              ? plain(claim.counted, 200) + ": " + grouped(claim.count)
              : plain(claim.reason, 900)) +
         (met.empty() ? "" : ". Experiments met: " + met);
}

std::vector<std::string> claim_lines(const std::vector<Claim>& claims) {
  std::vector<std::string> lines;
  for (const ClaimStatus status : status_order) {
    std::vector<std::string> names;
    for (const Claim& claim : claims)
      if (claim.status == status) names.push_back(name_in_line(claim));
    if (!names.empty() && status != ClaimStatus::not_applicable)
      lines.push_back("claims " + status_words(status) + ": " + join(names, ", "));
  }
  return lines;
}

}  // namespace clew
