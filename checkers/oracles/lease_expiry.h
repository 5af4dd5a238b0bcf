#pragma once

#include "harness/clock.h"

namespace clew {

// How long a lease may outlast its time under one leader, once every fault is healed.
inline constexpr Nanos expiry_limit = std::chrono::seconds(15);

}  // namespace clew
