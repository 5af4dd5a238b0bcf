#pragma once

#include "harness/clock.h"

namespace clew {

// One node or one key may serve nothing for this long while the rest of the cluster serves. It
// outlasts a TCP keepalive of 30 s.
inline constexpr Nanos stall_limit = std::chrono::seconds(35);
// So long a partial network may go without a write: some 25 times what electing a leader takes.
inline constexpr Nanos connectivity_limit = std::chrono::seconds(15);
// A member of a bare majority may have to catch up first. etcd can spend 5 s on each of several
// broken connections.
inline constexpr Nanos bare_majority_limit = std::chrono::seconds(35);
// Longer than an election or a restart takes, and less than half of the shortest limit.
inline constexpr Nanos notable_stall = std::chrono::seconds(7);

}  // namespace clew
