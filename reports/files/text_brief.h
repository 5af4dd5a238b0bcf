#pragma once

#include <string>
#include <vector>

#include "reports/results/defects.h"

namespace clew {

// The lines of brief_summary() above and below its drawing. `findings` are leading_findings().
std::vector<std::string> brief_diagnosis(const Results& results,
                                         const std::vector<RuledFinding>& findings);
std::vector<std::string> brief_details(const Results& results,
                                       const std::vector<RuledFinding>& findings);

}  // namespace clew
