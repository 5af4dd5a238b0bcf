#pragma once

#include <functional>
#include <span>

#include "harness/history.h"
#include "harness/io/ordered_events.h"

namespace clew {

// Visits events one by one. An invocation comes with its completion, if it has one and the stream
// is paired. What a stream is made of must outlive it.
using EventVisitor = std::function<void(const Op& event, const Op* completion)>;
using EventStream = std::function<void(const EventVisitor&)>;

// In the order given.
EventStream unpaired_events(std::span<const Op> ops);
EventStream unpaired_events(const EventFile& file);

// In the order of History::ops().
EventStream paired_events(const History& history);
// The same without the nemesis, of a file that read_in_time_order() has given this outline. It
// holds only the events since the oldest operation that is yet to complete.
EventStream paired_events(const EventFile& file, const HistoryOutline& outline);

}  // namespace clew
