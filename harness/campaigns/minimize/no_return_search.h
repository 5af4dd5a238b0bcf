#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>

#include "harness/campaigns/minimize/recorded_failure.h"
#include "harness/cli/run_loop.h"
#include "reports/results/no_return.h"

namespace clew {

// From where the run with this number is to go on under another seed. Nothing once more runs would
// tell little.
std::optional<Nanos> next_moment(const NoReturn& so_far, std::uint64_t number);

// Of the simulated run in `folder`. Nothing if there was no time, or if it does not fail again.
std::optional<NoReturn> find_no_return(RunLoop& loop, const RecordedFailure& run,
                                       const std::filesystem::path& folder, unsigned jobs);

}  // namespace clew
