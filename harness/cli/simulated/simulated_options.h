#pragma once

#include "harness/cli/options/test_arguments.h"

namespace clew {

// Throws UsageError for an option that has no meaning under --cluster sim.
void need_simulated_options(const TestArguments& test);

// Unless the user has set a timer, or a schedule that is timed for the usual ones.
void use_stock_timers(TestArguments& test);

}  // namespace clew
