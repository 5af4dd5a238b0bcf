#pragma once

#include <string>
#include <vector>

#include "reports/results/results.h"

namespace clew {

// A fault that the user named, that the run tried, and that never took effect.
struct IdleFault {
  const FaultRecord* first_try = nullptr;
  std::string sentence{};  // "no disk:fsync-error took effect in 3 tries; ..."
};

// Named are each FAULT[:KIND] of --nemesis, and each fault and kind of a --schedule outside rounds.
std::vector<IdleFault> idle_faults(const Results& results);

}  // namespace clew
