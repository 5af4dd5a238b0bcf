#pragma once

#include <optional>
#include <vector>

#include "checkers/oracles/oracle.h"

namespace clew {

// Rules on each finding of an oracle, so that none is dropped. Nothing if there is nothing to say.
// The violations go to `found`, still without what only the whole run tells of them.
std::optional<Verdict> verdict_of(const Oracle& oracle, std::optional<Observation> observed,
                                  const RunEvidence& run,
                                  std::vector<RuledFinding>* found = nullptr);

// Joins `more` to the group with the same rule and words. The list is bounded, and loses no count.
void add_tolerated(std::vector<Tolerated>& all, Tolerated more);

}  // namespace clew
