#pragma once

#include <memory>

#include "checkers/checker.h"

namespace clew {

// A set with `add` and `read`, whose reads may be stale, as in Jepsen's set-full. An element is
// *known* once its add, or a read that has it, has returned. It is *lost* if the last read began
// after that and lacks it. Otherwise it was *stale* until the last read that lacks it began.
//
// It is invalid if an element is lost, was never added, or is twice in one read, and unknown if no
// read shows that an element has stayed. The reason tells for how long elements were stale. Throws
// UsageError on other operations. Linear in the size of the history.
std::unique_ptr<Checker> eventual_set();

}  // namespace clew
