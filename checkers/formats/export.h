#pragma once

#include <string>
#include <vector>

#include "checkers/formats/import.h"
#include "harness/io/event_stream.h"

namespace clew {

struct Exported {
  std::string text{};
  std::vector<std::string> lost{};  // What the format cannot hold: one sentence each.
};

// Writes events in a format, in the order given. Throws UsageError where the
// format cannot hold an event at all, or is one that is only read.
Exported export_history(const std::vector<Op>& ops, Format format);

// The same line by line, for events that do not all have one time. Porcupine's format needs them
// paired. Returns Exported::lost.
std::vector<std::string> export_events(const EventStream& events, Format format,
                                       const std::function<void(std::string_view)>& sink);

}  // namespace clew
