#pragma once

#include <memory>

#include "checkers/conditions/cell_calls.h"
#include "checkers/likely/undoable_object.h"

namespace clew {

// An object of cells as an UndoableObject. A step costs as much as the call has accesses, however
// many cells there are. It also looks ahead:
//   - The only writer of a value that somebody saw is required, and due when that call returns.
//   - An indeterminate call that writes nothing that anybody saw is useless.
//   - A value is not overwritten while a call needs it and nobody can write it again in time.
// If the cells are only a view of the object (HasCellView), any write may matter to the rest of it.
std::unique_ptr<UndoableObject> cell_object(const CellCalls& calls, bool is_view = false);

}  // namespace clew
