#pragma once

#include <string>
#include <vector>

#include "reports/results/finding_account.h"
#include "reports/results/results.h"

// One bug often fails several checks, so reports show one finding for each defect of a run:
//
// - All wrong data is one defect.
// - Each crash or alarm with other words is one.
// - A stall belongs to the first defect before it, since many bugs end in one.
//
// Findings are never joined across waivers.
namespace clew {

void group_by_defect(Results& results);  // Sets RuledFinding::symptom_of.

// Whether findings of two runs are most likely of one defect.
bool may_be_one_defect(const RuledFinding& one, const RuledFinding& other);
// "Cannot restart: could not load key file */key.json", without what differs from run to run.
std::string defect_sentence(const RuledFinding& leading);

// One for each defect: that with the gravest counterexample, then by time. Waived ones come last.
std::vector<RuledFinding> leading_findings(const Results& results);

// The other findings of its defect, but only the first of each name.
std::vector<RuledFinding> other_symptoms(const Results& results, const RuledFinding& leading);
// "It also shows as replica divergence on n2 at 5.1 s, and ..."; empty if there are none.
std::string other_symptoms_sentence(const Results& results, const RuledFinding& leading);

// The run with only the findings of one defect.
Results narrowed_to(const Results& results, const RuledFinding& leading);

// Until a run ends after its first failure, it may meet other defects. Each result is narrowed to
// one of these, unless it is a stall or is waived.
std::vector<Results> later_failures(const Results& results);

}  // namespace clew
