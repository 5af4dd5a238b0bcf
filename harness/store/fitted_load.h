#pragma once

#include <string>

#include "harness/clock.h"

namespace clew {

// The timeouts and the load of a run, as they were fitted to a slow system.
struct FittedLoad {
  Nanos op_timeout{};
  Nanos least_timeout{};  // No client gives up sooner, unless `op_timeout` is shorter.
  double rate = 0;        // Operations per second; 0: no limit.
  int clients = 0;
  std::string why{};  // "a write took 310 ms in the idle cluster"

  bool operator==(const FittedLoad&) const = default;
};

}  // namespace clew
