#pragma once

#include <string>

#include "harness/campaigns/bugs/recorded_rate.h"
#include "harness/campaigns/minimize/run_plan.h"
#include "reports/results/results.h"

namespace clew {

// The bug file for `plan`, which fails as `example` did. It has no seed and no credential.
std::string bug_file_text(const TestArguments& test, const RunPlan& plan, const Results& example,
                          const RecordedRate& rate);

}  // namespace clew
