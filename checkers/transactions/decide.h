#pragma once

#include <vector>

#include "checkers/transactions/finding.h"
#include "checkers/verdict.h"
#include "harness/io/read_limits.h"

namespace clew::txn {

struct Decision {
  Outcome outcome = Outcome::unknown;
  Cause cause{};
  // Of valid: the committed transactions. One that is there twice begins at its first place and
  // commits at its second.
  std::vector<Id> order{};
  std::vector<Finding> findings{};   // Of invalid: those that the level forbids, the worst first.
  std::vector<Level> not_refuted{};  // The strongest of all levels.
};

// Decides `level`, and as far as that is cheap all others.
Decision decide(const TxnHistory& history, Level level, const ReadLimits& limits);

// What shows cheaply that `level` is violated; empty if nothing does.
std::vector<Finding> refute(const TxnHistory& history, Level level, const ReadLimits& limits);

}  // namespace clew::txn
