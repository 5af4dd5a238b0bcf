#pragma once

#include <string>
#include <vector>

#include "reports/results/results.h"

namespace clew {

// False for a plain history, and for a run of a version that recorded none.
bool has_coverage(const Results& results);

// For people: named gaps with the same topic and reason become one, "the faults clock, cpu".
std::vector<Untested> joined_gaps(const std::vector<Untested>& gaps);

// What was exercised, what was reached and what was not tested, a line each.
std::vector<std::string> coverage_lines(const Results& results);

std::string calibration_text(const Calibration& calibration);

}  // namespace clew
