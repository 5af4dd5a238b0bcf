#pragma once

#include <algorithm>

#include "harness/clock.h"

// In the simulator waiting is free, but each look at the cluster costs real time, and the load is
// light. So there the routine looks of the harness are further apart.
namespace clew {

inline int routine_slowdown = 1;  // Set before the process has threads.

inline Nanos routine(Nanos interval) { return interval * routine_slowdown; }

// The pause before the next look in a wait, which becomes routine as the wait gets longer.
inline Nanos poll_pause(Nanos interval, Nanos waited) {
  return std::clamp(waited / 3, interval, routine(interval));
}

}  // namespace clew
