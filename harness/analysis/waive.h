#pragma once

#include "reports/results/results.h"

namespace clew {

// A verdict with several symptoms takes its anomaly and onset from the first that is not waived.
void lead_with_unwaived(Results& results);

// After conclude(). If every violation is waived, the run gets the exit code that it would have
// had without them. Its verdicts and its outcome stay as they are.
void apply_waivers(Results& results, bool faults_were_asked_for);

}  // namespace clew
