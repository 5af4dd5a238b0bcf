#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/clock.h"

namespace clew {

// How long an ordinary thread of this machine waited for a processor when it woke, on average, in
// one stretch of a run. Clients waited as long, and in the lab the servers, at each step.
struct CpuWait {
  Nanos from{}, to{};
  Nanos mean{};
};

// For plug-ins: a line of cpu-wait.jsonl, and all of that file.
std::string cpu_wait_line(const CpuWait& wait);
std::vector<CpuWait> read_cpu_waits(const std::filesystem::path& file);

}  // namespace clew
