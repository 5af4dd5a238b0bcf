#pragma once

#include <cstdint>

#include "checkers/ruling/ruled_finding.h"

namespace clew {

// Acknowledged writes that later reads prove to be gone: a lower bound.
struct LostWrites {
  std::uint64_t acknowledged = 0;  // On all keys.
  std::uint64_t lost = 0;
  std::uint64_t keys = 0;         // That lost a write.
  std::uint64_t unconfirmed = 0;  // Missing from a read, with too few later reads to tell.
};

}  // namespace clew
