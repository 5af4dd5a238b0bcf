#pragma once

#include <functional>
#include <vector>

#include "harness/history.h"
#include "reports/results/results.h"

namespace clew {

// When an operation last succeeded before a finding: on its node, or anywhere if it has none.
using LastSuccess = std::function<Nanos(const RuledFinding&)>;
bool succeeds_before(const Op& op, const RuledFinding& finding);

// Diagnoses results.findings, fills results.lost_writes, and heads each counterexample's sentence
// with its diagnosis; the gravest comes first. Verdicts, anomaly names and fingerprints stay.
// `elections` are those that the servers logged. Without `by_later_reads`, findings get only their
// times and windows. `last_success` is needed if `history` has only some keys.
void diagnose(Results& results, const History& history, const std::vector<ClusterEvent>& elections,
              bool by_later_reads, LastSuccess last_success = {});

}  // namespace clew
