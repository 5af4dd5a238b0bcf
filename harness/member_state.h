#pragma once

#include <cstdint>
#include <string>

#include "harness/clock.h"

namespace clew {

// What one member holds, as it tells it itself.
struct MemberState {
  std::int64_t revision = 0;   // After this change.
  std::int64_t compacted = 0;  // What was before this one is forgotten: only equal ones compare.
  std::string digest{};        // Of all that it holds: differs where that does.
  std::string error{};         // Why it does not tell; then the rest is void.
};

// A member that was asked while a run went on.
struct SeenState {
  Nanos time{};
  std::string node{};
  // Asked when nobody changed anything any more and each member had caught up: all of them must be
  // at one revision then, too.
  bool settled = false;
  MemberState state{};
  std::string group{};  // Empty: the state is that of the whole node.
};

}  // namespace clew
