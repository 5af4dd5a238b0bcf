#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace clew {

enum class ClaimStatus : std::uint8_t {
  held,
  violated,
  not_tested,  // Nothing put it to the test.
  not_applicable,
  waived,    // It is violated or in doubt, and a waiver covers each finding.
  not_shown  // A run or a search set out to test it, and could not. That is no pass.
};
std::string_view to_string(ClaimStatus status);  // "not-shown"
std::string status_words(ClaimStatus status);    // "not shown"
std::optional<ClaimStatus> claim_status(std::string_view name);

// What a run or a search has shown of one of checkers/oracles/claims.h.
struct Claim {
  std::string name{};
  ClaimStatus status = ClaimStatus::not_tested;
  std::uint64_t count = 0;                 // Its evidence.
  std::string counted{};                   // "keys read back after crashes"
  std::string reason{};                    // Why it is not held.
  std::vector<std::string> experiments{};  // Those that were met.
};

// "There is at most one leader in each term."
std::string claim_statement(std::string_view name);

// Adds the evidence of one more run. What any run has put to the test counts as tested.
void merge_claims(std::vector<Claim>& all, const std::vector<Claim>& more);

// "leader changes checked: 12", or why it is not held.
std::string claim_evidence(const Claim& claim);
// A line for each status that some claim has: "held: linearizability (4,120), progress (9)"
std::vector<std::string> claim_lines(const std::vector<Claim>& claims);

}  // namespace clew
