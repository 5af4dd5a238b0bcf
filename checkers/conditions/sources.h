#pragma once

#include <optional>

#include "checkers/conditions/cell_calls.h"
#include "checkers/conditions/refutation.h"

namespace clew {

// Whatever a call sees has a source: the initial state, or a write that began before the call
// returned. And no call that wrote or saw another value lies wholly between the two. The only write
// of a value ends when a call that saw it returns. Linear in the size of the calls.
std::optional<Refutation> find_missing_source(const CellCalls& calls);

}  // namespace clew
