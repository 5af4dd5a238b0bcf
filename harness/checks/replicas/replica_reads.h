#pragma once

#include <optional>
#include <vector>

#include "checkers/verdict.h"
#include "harness/checks/replicas/record.h"
#include "harness/fault_record.h"
#include "harness/verb.h"

namespace clew {

// Invalid, anomaly "replica-diverged", at the first examination in which an up-to-date replica held
// a value that the history rules out. Unknown if a fault had corrupted data. Nothing if no replica
// was examined.
std::optional<Verdict> check_replica_reads(const std::vector<Examination>& examinations,
                                           const std::vector<FaultRecord>& faults);

}  // namespace clew
