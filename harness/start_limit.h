#pragma once

#include <algorithm>

#include "harness/system_facts.h"

namespace clew {

// How long a cluster gets to become ready, which includes some forty trial requests in a row.
inline Nanos start_limit(const SystemFacts& facts, Nanos response_time) {
  constexpr Nanos least = std::chrono::seconds(60);  // Five JVMs on a busy machine.
  constexpr Nanos usual_response_time = std::chrono::seconds(2);
  return std::max(least, 5 * facts.slowest_start) +
         40 * std::max(Nanos{0}, response_time - usual_response_time);
}

}  // namespace clew
