#pragma once

#include <memory>

#include "checkers/checker.h"

namespace clew {

inline constexpr int watch_catch_up_streams = 3;

// What etcd promises of watches (KV API guarantees: ordered, unique, reliable,
// atomic). Each ok `watch` is one stream: its value are [revision, key, value] in
// the order in which they came, its invocation's value the revision it asked from.
//   ordered   revisions never go back, nor below the one asked for
//   unique    no change of a key at a revision comes twice
//   reliable  from the revision asked for (or its first event) to its last event it has every
//             acknowledged write, and whatever another stream saw
//   the same  two streams that saw one change saw one value
//   genuine   each event is a write that did not fail, at the revision that acknowledged it
// Unknown where most acknowledged writes reached no watcher, or a watcher stays behind for
// `watch_catch_up_streams` streams after the last write. O(events log events).
std::unique_ptr<Checker> watch_order();

}  // namespace clew
