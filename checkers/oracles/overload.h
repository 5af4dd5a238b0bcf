#pragma once

#include <vector>

#include "harness/cpu_wait.h"

namespace clew {

// A machine is overloaded while each thread that wakes waits this long for a processor: a change
// takes dozens of such steps, and an election more than its timeout then.
inline constexpr Nanos overload_wait = std::chrono::milliseconds(10);

// Whether it was so for most of this time.
bool was_overloaded(Nanos from, Nanos to, const std::vector<CpuWait>& waits);

}  // namespace clew
