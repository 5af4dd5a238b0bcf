#pragma once

#include <memory>
#include <vector>

#include "checkers/deciders/text_pieces.h"
#include "checkers/likely/undoable_object.h"

namespace clew {

// A text with gets, puts and appends as an UndoableObject. Its state is a prefix of a text that was
// seen, or else counts as one and the same. It refuses a write after which the next gets cannot
// have their responses. Null if there are other operations, other values or several keys.
std::unique_ptr<UndoableObject> text_object(std::vector<TextCall> calls);

}  // namespace clew
