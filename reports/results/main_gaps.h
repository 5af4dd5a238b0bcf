#pragma once

#include <string>
#include <vector>

#include "reports/results/results.h"

namespace clew {

// The few gaps of a run that say most about a pass. Each has a code, so those of runs can be
// merged.
std::vector<Untested> main_gaps_of(const Results& results);

// A sentence on those among `gaps`, with the way to close them; none if there is none.
std::vector<std::string> main_gap_lines(const std::vector<Untested>& gaps);
// The same for one run, and a long outage if it had one.
std::vector<std::string> main_gap_lines(const Results& results);

}  // namespace clew
