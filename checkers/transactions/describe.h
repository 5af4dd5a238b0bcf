#pragma once

#include "checkers/transactions/finding.h"
#include "checkers/verdict.h"

namespace clew::txn {

// The finding in words, with the transactions to draw.
// `core`: the transactions to list, see Cores.
Counterexample describe(const TxnHistory& history, const Finding& finding, std::vector<Id> core);

// "ww", "wr", "rw", "process" or "realtime"
const char* kind_name(Dep kind);

}  // namespace clew::txn
