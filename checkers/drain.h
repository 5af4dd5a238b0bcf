#pragma once

#include <memory>

#include "checkers/checker.h"

namespace clew {

// Jepsen's queue tests end with a `drain`: a client dequeues until the queue is empty, and returns
// the list of what it got.
bool has_drains(const History& history);

// `queue`, the checker of a queue model, extended by drains:
//   ok       a dequeue of each element and then one that finds the queue empty, all within the
//            drain's interval
//   fail     nothing
//   unknown  as many dequeues of unknown outcome as there are elements that nobody received
// Where other operations begin or end during a drain, its dequeues count as concurrent, and the
// order of a FIFO queue is checked pair by pair. A violation is then still certain; a valid verdict
// has Verdict::exact unset unless the order of the dequeues cannot matter.
std::unique_ptr<Checker> with_drains(std::unique_ptr<Checker> queue, bool fifo);

}  // namespace clew
