#pragma once

#include <memory>
#include <vector>

#include "checkers/deciders/queue_order.h"
#include "checkers/likely/undoable_object.h"

namespace clew {

// A queue as an UndoableObject; `in_order` as for decide_queue(). The order of two enqueues shows
// only when their elements leave, which may be thousands of calls later. So the search orders only
// the dequeues, and each of them picks its enqueue: of those that can be next, the one that
// returned first. Applying an indeterminate enqueue offers it to the next dequeue.
std::unique_ptr<UndoableObject> queue_object(std::vector<QueueCall> calls, bool in_order);

}  // namespace clew
