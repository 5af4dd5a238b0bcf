#pragma once

#include "harness/fault_state/round_step.h"

namespace clew {

// Whether `step` stays in force until writes succeed, for longer than the liveness check waits.
inline bool awaits_writes(const FaultRecord& step) {
  return step.until.event == trigger_event::ack && step.until.match == "change" &&
         (step.on.event.empty()
              ? step.planned_heal != never && step.planned_heal - step.planned > progress_limit
              : step.lasts != never && step.lasts > progress_limit);
}

// Likewise, if only the writes of the nodes that it did not hit count.
inline bool awaits_failover(const FaultRecord& step) {
  return awaits_writes(step) && step.until.node == "not-hit:" + step.id;
}

}  // namespace clew
