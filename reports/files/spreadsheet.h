#pragma once

#include <functional>
#include <string_view>

#include "harness/io/event_stream.h"

namespace clew {

// The clients' operations as CSV (RFC 4180: commas, quotes doubled, lines end in CR LF), one
// a line in order of invocation, under a line of names. Times are nanoseconds since the
// start of the run; `ended_ns` and `took_ns` are empty if it never came back. Values are JSON.
// Text that a spreadsheet would take for a formula gets an apostrophe in front.
void write_operations_csv(const EventStream& paired,
                          const std::function<void(std::string_view)>& sink);

}  // namespace clew
