#pragma once

#include "harness/op.h"

namespace clew {

// The family unusual-keys. The history calls the keys of each directory "a" to "e". In directories
// with an odd number, the store gets other names in the same order.

bool has_unusual_keys(const Op& op);

// The value of an operation with the store's names, and that of a response with the history's.
Value with_stored_keys(const Op& op);
Value with_history_keys(const Op& op, const Value& response);

}  // namespace clew
