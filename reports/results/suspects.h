#pragma once

#include <vector>

#include "reports/results/results.h"

namespace clew {

// Whether it may take away what a node had written.
bool loses_data(const FaultRecord& fault);

// The faults of a finding's window and the last ones on its node, the likeliest cause first. This
// is a guess from times, nodes and declared effects; `clew minimize` tests it.
std::vector<const FaultRecord*> suspects(const Results& results, const RuledFinding& finding);

// The last fault of the window that was injected without evidence of an effect; null if none. It
// may have had one all the same, as when the run ended before it was verified.
const FaultRecord* unconfirmed_fault(const Results& results, const RuledFinding& finding);

}  // namespace clew
