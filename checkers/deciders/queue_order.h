#pragma once

#include <vector>

#include "checkers/engines/engine.h"

namespace clew {

// A call on a queue.
struct QueueCall : Interval {
  bool enqueue = false;
  Atom value = nil_atom;  // Enqueued, or dequeued; nil: the queue was empty.
};

// Decides a queue whose values are each enqueued once at most, in O(n log n). `calls` by
// invocation, positions without gaps. `in_order`: first in, first out; else any element may
// come out. Sometimes it is not applicable where a dequeue of unknown outcome may have taken what
// never came out. Values that repeat are left out, which keeps every order legal (KnowsUnits): the
// result is then invalid or not applicable.
Finding decide_queue(const std::vector<QueueCall>& calls, bool in_order = true);

}  // namespace clew
