#pragma once

#include "harness/clock.h"

namespace clew {

// How long an ordinary thread of this machine waited for a processor when it woke, on average, in
// one stretch of a run. Clients waited as long, and in the lab the servers, at each step.
struct CpuWait {
  Nanos from{}, to{};
  Nanos mean{};
};

}  // namespace clew
