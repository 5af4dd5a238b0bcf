#pragma once

#include <string>

#include "reports/results/results.h"

namespace clew {

// Many bugs end in a stale read or a stall. What the node and the cluster had just been through
// tells some of them apart: "at a new leader, after a membership change". Empty if there was
// nothing special, or if a server said itself what went wrong.
std::string circumstances_of(const Results& results);

}  // namespace clew
