#pragma once

#include <cstdint>
#include <vector>

#include "harness/fault_record.h"

namespace clew {

// A fault that waits for the fifth fsync misses a bug that an edit has moved to the ninth. This
// randomizes each count and delay, so that a schedule aims at all that is near its moment.
void vary_triggers(std::vector<FaultRecord>& schedule, std::uint64_t seed);

bool has_variable_triggers(const std::vector<FaultRecord>& schedule);

}  // namespace clew
