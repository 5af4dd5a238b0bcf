#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/coverage.h"
#include "reports/results/claim.h"

namespace clew {

// Those of the claim that have this status.
std::vector<const ExperimentResult*> experiments_of(const Exam& exam, const std::string& claim,
                                                    ExperimentResult::Status status);

// "it was not tried under a, b: no disk can lose writes; try --cluster sim". Empty for none.
std::string why_left_out(const std::vector<const ExperimentResult*>& experiments);

// Takes claims as the checks left them. One stays held only if each of its experiments is met.
// `passed` says what a history without a violation is.
std::vector<Claim> claims_after_exam(std::vector<Claim> claims, const Exam& exam,
                                     std::string_view passed = "the histories passed their checks");

// Adds the exam of one more run. An experiment is met if any run met it, and left out only if
// every run left it out.
void merge_exam(std::optional<Exam>& all, const std::optional<Exam>& more);

}  // namespace clew
