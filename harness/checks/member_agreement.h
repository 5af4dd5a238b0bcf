#pragma once

#include <vector>

#include "harness/checks/probe.h"
#include "harness/fault_record.h"

namespace clew {

// Whether these faults changed the membership or restarted a node in a scenario, and did nothing
// that lets a node keep an old one.
bool must_agree_on_members(const std::vector<FaultRecord>& faults, std::size_t nodes);
bool must_agree_on_members(const LiveRun& run);

}  // namespace clew
