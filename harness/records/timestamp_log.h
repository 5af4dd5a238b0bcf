#pragma once

namespace clew {

// In a node's folder of a run: the timestamps that the node's timestamp oracle issued. Each line
// has three integers: when the request was sent and when the response came, in nanoseconds of
// clew's steady clock, and the timestamp. See checkers/oracles/timestamps.cpp.
inline constexpr const char* timestamp_log_file = "timestamps.txt";

}  // namespace clew
