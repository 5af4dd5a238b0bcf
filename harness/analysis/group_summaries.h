#pragma once

#include "checkers/oracles/oracle.h"
#include "reports/results/results.h"

namespace clew {

// From the journals among the records of `run`.
GroupHistory group_history_of(const RunEvidence& run);

// Adds what happened to each group, and the gaps of those that were not tested.
void summarize_groups(Results& results, const RunEvidence& run);

}  // namespace clew
