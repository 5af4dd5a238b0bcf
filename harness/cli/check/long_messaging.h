#pragma once

#include <optional>
#include <string>

#include "harness/cli/options/check_arguments.h"
#include "harness/cli/voice.h"
#include "harness/io/read_limits.h"
#include "reports/results/results.h"

namespace clew {

// Checks a file of the workload log or total-queue from packed events, with the results that a
// History would give. Nothing if it is of another workload. Throws LimitReached, NotStreamable and
// UsageError.
std::optional<Results> check_long_messaging(const CheckArguments& check, const Voice& voice,
                                            const std::string& path, const ReadLimits& limits);

}  // namespace clew
