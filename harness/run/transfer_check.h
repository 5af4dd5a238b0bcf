#pragma once

#include <functional>
#include <stop_token>
#include <vector>

#include "harness/nemesis.h"
#include "harness/store/transfers_file.h"

namespace clew {

// Passes the leadership from node to node until outcome_of_transfers() is known, for at most 40
// attempts. Each step of one has `timeout`. All nodes, at least two, must be voters, and have
// recovered.
std::vector<TransferAttempt> try_transfers(const Arena& arena, Nanos timeout,
                                           const std::function<Nanos()>& now,
                                           const std::stop_token& stop);

}  // namespace clew
