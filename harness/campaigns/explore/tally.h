#pragma once

#include "harness/campaigns/explore/trial.h"
#include "reports/exploration/exploration.h"

namespace clew::explore {

// Adds a run of the search to its counts and its coverage. `command` returns one that repeats
// it. `store` keeps a run without a verdict that is listed, and returns its folder. A run that was
// under way when the search ended is overdue if it took far longer than any run that did end.
void count_run(
    Exploration& exploration, const RunPlan& plan, RunRecord trial,
    const std::function<std::string()>& command,
    const std::function<std::filesystem::path()>& store = [] { return std::filesystem::path(); });

// A run that takes longer in real time is overdue.
Nanos longest_usual_run(const Exploration& exploration);

}  // namespace clew::explore
