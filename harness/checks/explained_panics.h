#pragma once

#include <string>
#include <vector>

#include "harness/fault_record.h"

namespace clew {

// Whether `fault` may be why a correct server on `node` gave up at `time`.
bool may_explain_panic(const FaultRecord& fault, const std::string& node, Nanos time);

// During a run: whether a panic at `now` will be a finding, whatever becomes of the faults that
// have begun.
bool is_inexcusable_panic(const std::string& node, Nanos now,
                          const std::vector<FaultRecord>& faults);

}  // namespace clew
