#pragma once

#include <optional>
#include <stop_token>
#include <string>

#include "harness/cli/options/check_arguments.h"
#include "harness/io/read_limits.h"
#include "reports/results/results.h"

namespace clew {

// Checks a large file of transactions without making Ops of it or holding its text. The results
// lack only the time series and the outages. Nothing if the file is small or of another kind, or
// an option needs the Ops. Throws LimitReached.
std::optional<Results> check_large_file(const CheckArguments& check, const std::string& path,
                                        const ReadLimits& limits, bool with_latencies);

// The same for what was unpacked or came from a pipe. `text` stays as it is.
std::optional<Results> check_large_text(const CheckArguments& check, std::string& text,
                                        const ReadLimits& limits, bool with_latencies);

}  // namespace clew
