#pragma once

#include <functional>
#include <thread>

#include "harness/cpu_wait.h"

namespace clew {

// Measures how late a thread wakes, and reports that once a second. `now` is the clock of the run.
[[nodiscard]] std::jthread watch_cpu_waits(std::function<Nanos()> now,
                                           std::function<void(const CpuWait&)> report);

}  // namespace clew
