#pragma once

#include <string>
#include <vector>

#include "reports/results/results.h"

namespace clew {

// Fills in its faults, versions, name, headline and sentence. No report derives these again.
void write_account(RuledFinding& finding, const Results& results);

// Null if it has none.
const Counterexample* counterexample_of(const Results& results, const RuledFinding& finding);
// The finding of any counterexample of `results`. One that is no violation gets an account too.
RuledFinding finding_for(const Results& results, const Counterexample& shown);

// Those in force, then the healed ones.
std::vector<const FaultRecord*> faults_of(const Results& results, const RuledFinding& finding);
std::vector<const FaultRecord*> faults_named(const Results& results,
                                             const std::vector<std::string>& ids);

std::string place_and_time(const RuledFinding& finding);  // " on n3 at 4.930 s"
// The headline and the sentence. A history from elsewhere has no faults, and gets only the latter.
std::string finding_text(const Results& results, const RuledFinding& finding);

}  // namespace clew
