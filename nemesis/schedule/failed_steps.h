#pragma once

#include <vector>

#include "harness/fault_record.h"

namespace clew {

// Whether the step of `round` that would start or end this one has failed.
bool waits_in_vain(const FaultRecord& step, const std::vector<FaultRecord>& round);

}  // namespace clew
