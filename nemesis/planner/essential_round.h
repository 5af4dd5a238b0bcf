#pragma once

#include <vector>

#include "harness/fault_record.h"
#include "harness/system_facts.h"
#include "nemesis/schedule/schedule.h"

namespace clew {

// A slow system has time for few scenarios, and those may all be of one kind. So a run gets the
// essential faults that it still lacks in a round of their own.

// Of the partitions, crashes and pauses that `asked` leaves open, one each. With roles also a cut
// between the leader's role and each other one, and a fault at each other role's leader.
std::vector<FaultRecord> essential_faults(const std::vector<FaultSpec>& asked,
                                          const std::vector<NodeRole>& roles, bool has_leader,
                                          int round = 1);

// Those of `essential` that nothing in `played` stands for.
std::vector<FaultRecord> missing_essentials(std::vector<FaultRecord> essential,
                                            const std::vector<FaultRecord>& played);

// One after the other, each long enough for an `election` if there is time for that before `end`.
std::vector<FaultRecord> essential_round(std::vector<FaultRecord> faults, Nanos start, Nanos end,
                                         Nanos election);

}  // namespace clew
