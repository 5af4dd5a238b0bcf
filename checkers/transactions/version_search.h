#pragma once

#include <cstddef>
#include <vector>

#include "checkers/transactions/graph.h"
#include "checkers/verdict.h"
#include "harness/io/read_limits.h"

namespace clew::txn {

struct SearchResult {
  Outcome outcome = Outcome::unknown;  // unknown: `most_work` was not enough.
  std::vector<Id> order{};             // Of valid: the nodes.
  std::vector<Case> cases{};           // Of invalid.
};

// Looks for an order of each key's chains that leaves `graph` without a cycle. `order` is a
// topological order of it. The problem is NP-complete. Throws LimitReached.
SearchResult search_version_orders(const TxnHistory& history, const Facts& facts,
                                   const Graph& graph, std::vector<Id> order, std::size_t most_work,
                                   const ReadLimits& limits);

}  // namespace clew::txn
