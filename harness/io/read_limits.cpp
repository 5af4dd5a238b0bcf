#include "harness/io/read_limits.h"

#include <unistd.h>

#include <fstream>

namespace clew {
namespace {

std::size_t resident_bytes() {
  std::ifstream statm("/proc/self/statm");
  std::size_t all = 0, resident = 0;
  statm >> all >> resident;
  return resident * static_cast<std::size_t>(::sysconf(_SC_PAGESIZE));
}

}  // namespace

void ReadLimits::check() const {
  if (stop.stop_requested()) throw LimitReached(cause_code::interrupted);
  if (deadline != Deadline::max() && Clock::now() >= deadline)
    throw LimitReached(cause_code::time_limit);
  if (memory_bytes != std::numeric_limits<std::size_t>::max() && resident_bytes() > memory_bytes)
    throw LimitReached(cause_code::memory_limit);
}

}  // namespace clew
