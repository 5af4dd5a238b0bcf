#pragma once

#include <string>
#include <vector>

#include "reports/results/results.h"

namespace clew {

// The polled leaders, and what the findings know of elections: each reign begins with its election.
// One that no poll saw lasts until the next election, a stop of its node or the finding. By time.
std::vector<LeaderSpan> reigns(const Results& results, const std::string& group = {});

// "n3 had won term 5 only 4 ms before the first symptom." Empty unless the node of a wrong response
// was a new leader or a deposed one.
std::string role_sentence(const Results& results, const RuledFinding& finding);

}  // namespace clew
