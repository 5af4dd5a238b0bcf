#pragma once

#include <cstdint>

namespace clew {

// For Op::revision, in which 0 means that the response has none. A server that forgets to set the
// field reports 0, and that must be checked like any other revision.
inline constexpr std::int64_t revision_zero = -1;

constexpr std::int64_t recorded_revision(std::int64_t reported) {
  return reported == 0 ? revision_zero : reported;
}

constexpr std::int64_t reported_revision(std::int64_t recorded) {
  return recorded == revision_zero ? 0 : recorded;
}

}  // namespace clew
