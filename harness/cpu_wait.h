#pragma once

#include <filesystem>
#include <functional>
#include <thread>
#include <vector>

#include "harness/clock.h"

namespace clew {

// How long an ordinary thread of this machine waited for a processor when it woke, on average, in
// one stretch of a run. Clients waited as long, and in the lab the servers, at each step.
struct CpuWait {
  Nanos from{}, to{};
  Nanos mean{};
};

// Measures that while it lives, and appends a line a second to `file`, cpu-wait.jsonl:
//   {"from":1000000000,"to":2004000000,"mean":92000}
// `now` is the clock of the run. What cannot be written is not known later, and excuses nothing.
class CpuWaitWatch {
 public:
  CpuWaitWatch(const std::filesystem::path& file, std::function<Nanos()> now);

 private:
  std::jthread thread_;
};

// A last line that was cut is left out; no file: nothing was measured. Throws UsageError naming the
// line.
std::vector<CpuWait> read_cpu_waits(const std::filesystem::path& file);

}  // namespace clew
