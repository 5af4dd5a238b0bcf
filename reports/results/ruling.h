#pragma once

#include <vector>

#include "reports/results/results.h"

// From the verdicts of a run to its findings. Only an analysis, or the reading of an earlier
// release's results, comes here.
namespace clew {

// Adds what the rules have left of an oracle's findings, once `results` has that oracle's verdict.
void add_oracle_findings(Results& results, std::vector<RuledFinding> found);

// Adds a finding for each counterexample and each other failed check that has none. A diagnosis may
// then refine them.
void list_findings(Results& results);

// Lists them, puts those of the workload's checkers before the rules, and completes what remains.
void rule_findings(Results& results);

// Releases before 0.8.0 stored no rulings, and listed most findings of an oracle only under its
// verdict, as `symptoms`. Their verdicts stand as they are.
void convert_earlier_findings(Results& results, std::vector<RuledFinding> symptoms);

}  // namespace clew
