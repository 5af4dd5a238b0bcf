#pragma once

#include <cstdint>
#include <stop_token>
#include <string>
#include <unordered_set>
#include <vector>

#include "harness/run/runner.h"

namespace clew {

// Sends `reads`, each of another key, in batches through each node in turn, and records each as an
// operation. Returns the keys that were read: none if the clients have no batches. A node is not
// asked again after a failure. `stride` is that of the runner's process numbers.
std::unordered_set<std::string> read_in_batches(std::vector<Op> reads,
                                                const std::vector<Seat>& seats, std::int64_t stride,
                                                Recorder& recorder, Deadline deadline,
                                                const std::stop_token& stop);

// `reads` without the first operation on each of these keys.
Gen without_first_reads(std::unordered_set<std::string> keys, Gen reads);

}  // namespace clew
