#pragma once

#include <string>
#include <vector>

#include "reports/results/results.h"

namespace clew {

// What the terminal and the page say first.

// main_findings(), with those of waived checks last.
std::vector<RunFinding> leading_findings(const Results& results);

// "Lost write on n3 at 4.930 s, after power-loss n1,n3 (4.1–4.2 s)"
std::string cause_line(const Results& results, const RunFinding& finding);

// What a check without counterexamples found; of several symptoms only the first. Else empty.
std::string check_sentence(const Results& results, const RunFinding& finding);

// Results::sentence without the faults and the other findings, which have their own places.
std::string lead_sentence(const Results& results);

// The options that differ from the defaults, without the hash that stands for a schedule.
std::string shown_options(const Results& results, std::size_t limit = 300);

}  // namespace clew
