#pragma once

#include <vector>

#include "checkers/engines/engine.h"

namespace clew {

// Decides a register to which zones do not apply, by the necessary conditions or by a search.
// Finding::by says which.
Finding decide_repeated_values(const std::vector<RegisterCall>& calls, const Budget& budget);

}  // namespace clew
