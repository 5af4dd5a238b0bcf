#pragma once

#include <stop_token>
#include <vector>

#include "harness/fault_record.h"
#include "harness/store/member_lists_file.h"
#include "harness/system.h"

namespace clew {

// Whether these faults changed the membership or restarted a node in a scenario, and did nothing
// that lets a node keep an old one.
bool must_agree_on_members(const std::vector<FaultRecord>& faults, std::size_t nodes);

// Asks every node until those that respond agree. Returns the last response of each.
MemberLists await_equal_member_lists(Cluster& cluster, System& system, Nanos request_timeout,
                                     Deadline deadline, const std::stop_token& stop);

}  // namespace clew
