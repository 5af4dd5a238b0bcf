#pragma once

#include <cstddef>
#include <functional>

#include "checkers/engines/engine.h"
#include "checkers/likely/undoable_object.h"

namespace clew {

// Tries to prove a violation from the calls around a position. `effort` is 0 at first, and grows
// with the effort that the search has spent there. The result is invalid or not applicable.
using LocalProof = std::function<Finding(Position place, std::size_t effort)>;

// Searches for one linearization, with an effort that is linear in the number of calls. Where it is
// stuck, it takes turns with growing effort: it searches that place, tries `prove`, and changes an
// earlier decision about a slow or indeterminate call. The result is invalid only by `prove`.
Finding find_likely_order(UndoableObject& object, const Budget& budget,
                          const LocalProof& prove = {});

}  // namespace clew
