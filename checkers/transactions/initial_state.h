#pragma once

#include <optional>
#include <string>

#include "checkers/transactions/txn_history.h"

// --initial: every register starts with a given value instead of nil.

namespace clew::txn {

// Makes the reads of `initial` those of the empty key, and nil a value that nobody wrote.
void start_with(TxnHistory& history, const Value& initial);

// As JSON: the one value that registers returned although nobody wrote it, if none returned nil.
std::optional<std::string> likely_initial(const TxnHistory& history);

}  // namespace clew::txn
