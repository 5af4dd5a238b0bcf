#pragma once

#include <cstdint>
#include <memory>

#include "checkers/checker.h"

namespace clew {

// Checks what responses say about each key of a directory (models/directory.h) at each revision.
// Writes, watch events and modified revisions say that a key changed at a revision; reads, also at
// old revisions, what it held; watches, that it did not change between their events. No search is
// needed, since each value is written once, and a write of unknown outcome says nothing.
//
//   range-at R     -> as range, but of revision R
//   watch-from R   -> [[revision, key, value or nil], ...]: all changes from R to the last one
//   listed; a fourth item is the value that the change replaced
//   query          -> see query.h
//
// The stream remembers the latest 1,024 directories; check() all.
std::unique_ptr<Checker> key_history();

// How many responses a valid verdict of that checker rests on.
std::size_t responses_with_revisions(const History& history);

// The last revision at which `history` says what a key of a directory holds; 0 if none. To that
// checker, all later revisions are alike.
std::int64_t last_known_revision(const History& history);

}  // namespace clew
