#pragma once

#include "checkers/conditions/cell_calls.h"
#include "checkers/likely/likely_order.h"

namespace clew {

inline constexpr const char* by_local_proof = "local-proof";

// Searches all orders of the calls around a place. It keeps of their responses only what none of
// the other calls can have written.
//
// Soundness: take an order of the whole key, and leave out the other calls. Each observation that
// was kept still follows the very write that it saw, or the initial state. So if no order is left,
// the key has none.
//
// The suspects are as few as it can find, and the first is the last to return of those that saw
// something. Both arguments must outlive the result.
LocalProof local_proof(const CellCalls& calls, const Budget& budget);

}  // namespace clew
