#pragma once

#include <string>
#include <vector>

#include "reports/results/defects.h"

namespace clew {

// The lines of the text summary on the first finding's diagnosis and window, and on the others.
std::vector<std::string> first_finding_lines(const Results& results, const RuledFinding& finding);
std::vector<std::string> other_finding_lines(const Results& results,
                                             const std::vector<RuledFinding>& findings);

}  // namespace clew
