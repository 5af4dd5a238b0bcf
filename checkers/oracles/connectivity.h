#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "checkers/verdict.h"
#include "harness/fault_record.h"
#include "harness/history.h"

namespace clew {

// So long a network in which changes must succeed may go without one: some 25 times what electing a
// leader takes. The fault leaves it in force for longer.
inline constexpr Nanos connectivity_limit = std::chrono::seconds(15);
// A member of a bare majority may have to catch up first. etcd can spend 5 s on each of several
// broken connections.
inline constexpr Nanos bare_majority_limit = std::chrono::seconds(35);

// What came of the partial networks that `connectivity` and `quorum` put in force: where a majority
// of the nodes is whole, each reaching each other, changes must succeed, whoever else is connected
// to whom. Invalid, anomaly "no-progress", where one such network was in force for
// its limit, alone, its clients asked for changes, and none was made and acknowledged in
// it; unknown where other faults excuse it. The reason of a valid verdict tells which networks were
// seen. Nothing is returned where there was none.
std::optional<Verdict> judge_connectivity(const History& history,
                                          const std::vector<FaultRecord>& faults,
                                          const std::vector<std::string>& nodes,
                                          const std::function<bool(const std::string&)>& changes);

}  // namespace clew
