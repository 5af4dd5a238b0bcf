#pragma once

#include <vector>

#include "harness/analysis/claim_evidence.h"

namespace clew {

// A sealed dossier must follow from its runs by the rules that it was made under.

std::vector<ClaimDefinition> claims_of_edition(int edition);

// Changes today's evidence into that of the editions without experiments.
void count_as_before(ClaimEvidence& evidence, const Results& results);

}  // namespace clew
