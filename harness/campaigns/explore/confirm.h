#pragma once

#include <stop_token>

#include "harness/campaigns/explore/subject.h"
#include "reports/exploration/exploration.h"

namespace clew::explore {

// Tries the plan of `finding` in the lab a few times, and notes how often it fails in the same way,
// or why it cannot be tried. Nothing else should be running: the lab is in real time.
void confirm_in_lab(const Subject& subject, RunPlan plan, ExploredFinding& finding,
                    const std::stop_token& stop);

}  // namespace clew::explore
