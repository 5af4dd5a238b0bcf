#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "checkers/verdict.h"
#include "harness/fault_record.h"
#include "harness/history.h"

namespace clew {

// A cluster that is dead for good breaks no order, so no model sees it: this does. Invalid, anomaly
// "no-recovery", where changes used to succeed, were then asked for all through `progress_limit`
// with nothing in force, and none was acknowledged; unknown where the faults excuse it.
//
// `changes` tells the functions that change something. Nothing is returned where a dead cluster
// could not have shown: nobody asked for long enough after the last heal, or no change ever
// succeeded, which may have other reasons.
std::optional<Verdict> judge_progress(const History& history,
                                      const std::vector<FaultRecord>& faults, std::size_t nodes,
                                      const std::function<bool(const std::string&)>& changes);

}  // namespace clew
