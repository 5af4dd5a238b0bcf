#pragma once

#include "checkers/ruling/rules.h"

// What a run may do that no system has to survive. rules.cpp describes each.
namespace clew {

std::optional<Grounds> follows_corruption(const OracleFinding& finding, const RunEvidence& run);
std::optional<Grounds> follows_unhealed_fault(const OracleFinding& finding, const RunEvidence& run);
std::optional<Grounds> follows_unfinished_change(const OracleFinding& finding,
                                                 const RunEvidence& run);
std::optional<Grounds> follows_skewed_timers(const OracleFinding& finding, const RunEvidence& run);
std::optional<Grounds> has_unproven_requests(const OracleFinding& finding, const RunEvidence& run);

inline constexpr const char* declined_claim_rule = "declined-claim";

// An outage under a gray failure, by what the system's file says of those.
std::optional<Grounds> is_declined_gray_outage(const OracleFinding& finding,
                                               const RunEvidence& run);
std::optional<Grounds> is_unclaimed_gray_outage(const OracleFinding& finding,
                                                const RunEvidence& run);

}  // namespace clew
