#pragma once

#include <memory>

#include "checkers/checker.h"

namespace clew {

// Checks queues with at-least-once delivery: every acknowledged element comes out, in any order and
// any number of times, and nothing else does. The operations are enqueue, dequeue and Jepsen's
// drain.
//
// A queue may hide an element until it is requeued. So one is lost only if the history ends with a
// drain, or with dequeues that found the queue empty for `requeue_wait`.
std::unique_ptr<Checker> total_queue_checker(Nanos requeue_wait);

}  // namespace clew
