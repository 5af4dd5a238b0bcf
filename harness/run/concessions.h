#pragma once

#include <vector>

#include "harness/coverage.h"
#include "harness/fault_record.h"
#include "harness/run/spec.h"

namespace clew {

// The bugs that a run cannot see because the lab helps the servers: it flushes their disks and
// sends their keepalives early.
std::vector<Untested> concession_gaps(const RunSpec& spec, const std::vector<FaultRecord>& faults,
                                      bool shortens_keepalives);

}  // namespace clew
