#pragma once

#include "harness/campaigns/explore/subject.h"
#include "harness/cli/run_loop.h"
#include "reports/exploration/exploration.h"

namespace clew::explore {

// Notes the command that runs the plan of a simulated `finding` in the lab, or why there is none.
void add_lab_command(const Subject& subject, const std::string& program, const RunPlan& plan,
                     const std::filesystem::path& schedule, ExploredFinding& finding);

// Tries the plan of `finding` in the lab a few times, and notes how often it fails in the same way,
// or why it cannot be tried. Nothing else should be running: the lab is in real time.
void confirm_in_lab(RunLoop& loop, const Subject& subject, RunPlan plan, ExploredFinding& finding);

}  // namespace clew::explore
