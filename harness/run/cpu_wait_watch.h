#pragma once

#include <filesystem>
#include <functional>
#include <thread>

#include "harness/clock.h"

namespace clew {

// While it lives, measures how late a thread wakes, and appends a CpuWait a second to `file`. `now`
// is the clock of the run. What cannot be written is not known later, and excuses nothing.
class CpuWaitWatch {
 public:
  CpuWaitWatch(const std::filesystem::path& file, std::function<Nanos()> now);

 private:
  std::jthread thread_;
};

}  // namespace clew
