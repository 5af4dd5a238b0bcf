#pragma once

#include <functional>
#include <string_view>
#include <vector>

#include "harness/fault_record.h"
#include "harness/io/event_stream.h"

namespace clew {

// A run as a Chrome trace (the JSON object format), which ui.perfetto.dev and
// chrome://tracing open: the clients' operations, the faults, and who led, each on
// tracks of its own. Times are microseconds since the start of the run, with
// nanoseconds behind the point. What never came back lasts until the last event.
// `outline` names the clients and has the last event. `sink` gets the text in pieces.
void write_chrome_trace(const EventStream& paired, const History& outline,
                        const std::vector<FaultRecord>& faults,
                        const std::vector<LeaderSpan>& leaders,
                        const std::function<void(std::string_view)>& sink);

}  // namespace clew
