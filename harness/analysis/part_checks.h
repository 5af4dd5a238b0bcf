#pragma once

#include <cstddef>
#include <stop_token>
#include <vector>

#include "checkers/checker.h"
#include "harness/analysis/early_checks.h"
#include "harness/io/history_parts.h"
#include "reports/results/results.h"

namespace clew {

// Whether the checker's verdict on a history follows from those on its keys.
bool checks_keys_apart(const Checker& checker);

// run_checker() with each checker on each part, a few parts at a time, within one time limit.
// Violations are proven, but not shrunk or explained. `outline` names the clients; see
// MergedVerdict for `listed_keys`. Keys that `early` has settled are not checked again; it may be
// null.
std::vector<Verdict> check_parts(const std::vector<const Checker*>& checkers,
                                 const HistoryParts& parts, const EarlyChecks* early,
                                 const History& outline, const Results& results,
                                 const Limits& limits, const std::stop_token& stop,
                                 std::size_t listed_keys);

}  // namespace clew
