#include "harness/cpu_wait.h"

#include <algorithm>

namespace clew {
namespace {

// The threads of a server that gets much of a processor mostly wait for each other.
bool shows_starvation(const CpuWait& wait) {
  if (wait.node.empty()) return wait.mean >= overload_wait;
  const Nanos length = wait.to - wait.from;
  // Work that passes through other processes, such as the disk's, waits there too.
  const bool crawls = wait.waited >= length / 5 && wait.waited >= 8 * wait.ran;
  return wait.ran < length / 2 && (crawls || wait.waited >= length / 2);
}

}  // namespace

bool was_starved(const std::vector<CpuWait>& waits, const std::string& node, Nanos from, Nanos to) {
  // The records are in the order of time, and those of one stretch count once.
  Nanos starved{}, counted_to = from;
  for (const CpuWait& wait : waits) {
    const bool concerns = node.empty() || wait.node.empty() || wait.node == node;
    const Nanos begin = std::max(wait.from, counted_to), end = std::min(wait.to, to);
    if (!concerns || end <= begin || !shows_starvation(wait)) continue;
    starved += end - begin;
    counted_to = end;
  }
  return 2 * starved > to - from;
}

}  // namespace clew
