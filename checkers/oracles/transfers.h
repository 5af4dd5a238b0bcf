#pragma once

#include <vector>

#include "checkers/verdict.h"
#include "harness/store/transfers_file.h"

namespace clew {

// A sequential test: a correct transfer can lose a race, and the target of a broken one can win an
// ordinary election. Unknown while more attempts are needed.
Outcome outcome_of_transfers(const std::vector<TransferAttempt>& attempts);

}  // namespace clew
