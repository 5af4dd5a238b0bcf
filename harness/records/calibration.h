#pragma once

#include "harness/clock.h"

namespace clew {

// How fast a system is on the machine at hand, and what a run derives from that.
struct Calibration {
  Nanos latency{};   // The median, under the whole load.
  Nanos election{};  // From the loss of the leader to the next acknowledged write.
  Nanos restart{};   // From the start of a killed server until it knows the leader.

  Nanos read_timeout{};
  double rate = 0;        // Operations per second; 0: no limit.
  double time_scale = 1;  // Of the steps of scenarios.

  bool operator==(const Calibration&) const = default;
};

}  // namespace clew
