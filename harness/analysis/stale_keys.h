#pragma once

#include <memory>
#include <stop_token>
#include <vector>

#include "checkers/checker.h"
#include "reports/results/results.h"

namespace clew {

// After diagnose(): fills results.stale_keys, whatever anomalies those keys show. A waiver rests on
// it, so each key is checked again. It must be linearizable if reads may be old, its last reads
// must be current, and no later read of the run may prove a loss or a divergence. `checkers` are
// those of the first verdicts, in their order.
void find_stale_keys(Results& results, const History& history,
                     const std::vector<std::unique_ptr<Checker>>& checkers, const Limits& limits,
                     const std::stop_token& stop);

}  // namespace clew
