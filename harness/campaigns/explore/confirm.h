#pragma once

#include "harness/campaigns/explore/subject.h"
#include "harness/cli/run_loop.h"
#include "reports/exploration/exploration.h"

namespace clew::explore {

// Tries the plan of `finding` in the lab a few times, and notes how often it fails in the same way,
// or why it cannot be tried. Nothing else should be running: the lab is in real time.
void confirm_in_lab(RunLoop& loop, const Subject& subject, RunPlan plan, ExploredFinding& finding);

}  // namespace clew::explore
