#pragma once

#include <string>
#include <vector>

#include "harness/fault_record.h"

namespace clew {

// What the record of a fault shows about what it did.

std::string names_listed(const std::vector<std::string>& nodes);  // "n1, n2 and n4"

// Whether nothing was ever done for `fault`: its turn did not come.
bool was_left_out(const FaultRecord& fault);

// A fault acts before inject() returns. `never` stands for the end of the run.
bool had_begun(const FaultRecord& fault, Nanos time);

bool is_unhealed(const FaultRecord& fault);

// Whether `fault` has hit `node`, and is not known to have been without effect there.
bool has_affected(const FaultRecord& fault, const std::string& node);

// A membership change that failed, and after which the member lists were not seen to be complete.
bool is_unsettled_change(const FaultRecord& fault);

// Whether `fault` may have changed or lost what a node had safely on its disk.
bool corrupted_any_data(const FaultRecord& fault);

// Whether what `fault` hits may still look healthy: a node that is slow or whose disk fails, or a
// connection that is silent while new ones work.
bool may_be_gray_failure(const FaultRecord& fault);
inline constexpr const char* gray_outage_anomaly = "gray-outage";  // An outage under such a fault.

// A server does not give up in the same instant, and its exit is polled.
inline constexpr Nanos time_to_give_up = std::chrono::seconds(5);

// Whether a fault had just removed `node` from the cluster at `time`, or was doing so.
bool was_being_removed(const std::vector<FaultRecord>& faults, const std::string& node, Nanos time);

}  // namespace clew
