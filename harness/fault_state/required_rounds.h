#pragma once

#include "harness/fault_state/round_step.h"

namespace clew {

// The scenarios in the ids of the rounds that every default run and every search plays early.
inline constexpr const char *failover_scenario = "failover", *clocks_scenario = "clocks",
                            *lease_scenario = "clock-lease";

// Untested::code of such a round that a run set out to play, and did not: "round:failover".
inline constexpr const char* unplayed_gap_topic = "round";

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
