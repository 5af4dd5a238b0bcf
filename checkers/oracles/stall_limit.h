#pragma once

#include "harness/clock.h"

namespace clew {

// One node or one key may serve nothing for this long while the rest of the cluster serves. It
// outlasts a TCP keepalive of 30 s.
inline constexpr Nanos stall_limit = std::chrono::seconds(35);

}  // namespace clew
