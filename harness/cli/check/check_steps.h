#pragma once

#include <functional>
#include <stop_token>
#include <string>

#include "harness/cli/options/check_arguments.h"
#include "harness/cli/voice.h"
#include "harness/io/read_limits.h"
#include "reports/results/results.h"

namespace clew {

// What `clew check` does for both runs and files.

// The command that checks `what` like this again.
std::string check_command_for(const CheckArguments& check, const std::string& what);

// Those that were asked for, in place of the run's own.
void use_gates(Results& results, const CheckArguments& check);

// Reports a violation at once: proving it takes less time than explaining it.
void judge_aloud(const Results& results, Limits limits, const Voice& voice,
                 const std::function<void(const Limits&)>& analyze);

// Reading has the limits of checking, too.
ReadLimits read_limits_of(const Limits& options, const std::stop_token& stop);

}  // namespace clew
