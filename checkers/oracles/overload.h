#pragma once

#include <optional>
#include <vector>

#include "checkers/oracles/silences.h"
#include "checkers/verdict.h"
#include "harness/cpu_wait.h"

namespace clew {

// A machine is overloaded while each thread that wakes waits this long for a processor: a change
// takes dozens of such steps, and an election more than its timeout then.
inline constexpr Nanos overload_wait = std::chrono::milliseconds(10);

// Whether it was so for most of this time.
bool was_overloaded(Nanos from, Nanos to, const std::vector<CpuWait>& waits);

// Nobody can tell a system that makes no progress from one that gets no processor. So an invalid
// `verdict` of the oracles of progress becomes unknown where the machine was overloaded for most of
// each long time without an acknowledged change. Any other is returned as it is.
// `long_ones` are the silences of connectivity_limit and more.
std::optional<Verdict> excuse_by_overload(std::optional<Verdict> verdict,
                                          const std::vector<Silence>& long_ones,
                                          const std::vector<CpuWait>& waits);

}  // namespace clew
