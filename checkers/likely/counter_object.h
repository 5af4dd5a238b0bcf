#pragma once

#include <memory>
#include <vector>

#include "checkers/conditions/tally.h"
#include "checkers/likely/undoable_object.h"

namespace clew {

// A counter as an UndoableObject, which has no other state than its tally.
std::unique_ptr<UndoableObject> counter_object(std::vector<TallyCall> calls);

}  // namespace clew
