#pragma once

#include <memory>
#include <vector>

#include "checkers/conditions/tally.h"
#include "checkers/engines/frontier.h"
#include "checkers/likely/undoable_object.h"

namespace clew {

// Any model as an UndoableObject. If `tallies` describe a number that only grows, it refuses a call
// that would raise the number above what a later call finds. It also refuses what `view` does,
// which is the object of its cell view, or null.
std::unique_ptr<UndoableObject> machine_object(StateMachine& machine,
                                               const std::vector<MachineCall>& calls,
                                               const std::vector<TallyCall>& tallies,
                                               std::unique_ptr<UndoableObject> view);

}  // namespace clew
