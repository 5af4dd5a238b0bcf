#include "nemesis/planner/snapshot_absence.h"

#include <algorithm>

#include "harness/error.h"
#include "harness/fault_effects.h"
#include "harness/fault_state/round_step.h"

namespace clew {
namespace {

FaultRecord& absence_in(std::vector<FaultRecord>& faults) {
  for (FaultRecord& step : faults)
    if (step_of(step).step == "away") return step;
  throw HarnessError("a scenario with needs_snapshot has no step \"away\"");
}

}  // namespace

// The absence ends at its own time, or when a later step is over.
void lengthen_absence(std::vector<FaultRecord>& faults, int factor) {
  FaultRecord& away = absence_in(faults);
  const auto ending = std::ranges::find(faults, away.until.match, &FaultRecord::id);
  const Nanos longer =
      (ending == faults.end() ? away.planned_heal - away.planned : ending->lasts) * (factor - 1);
  (away.planned_heal == never ? away.lasts : away.planned_heal) += longer;
  if (ending != faults.end()) ending->lasts += longer;
  for (FaultRecord& fault : faults) {
    if (fault.latest != never) fault.latest += longer;
    if (fault.until.match == away.id && fault.lasts != never) fault.lasts += longer;
  }
}

void restart_leader_in_absence(std::vector<FaultRecord>& faults, const std::string& round) {
  using namespace std::chrono_literals;
  constexpr Nanos for_snapshot = 2s, for_election = 2s;
  const auto flood =
      std::ranges::find_if(faults, [](const FaultRecord& step) { return effects_of(step).floods; });
  if (flood == faults.end()) return;
  const std::string leader = "hit:" + flood->id;
  // A step that sends requests to this leader comes before its restart.
  const auto request = std::ranges::find(faults, leader, &FaultRecord::target);
  const FaultRecord restart{.id = round + "/sender",
                            .fault = "kill",
                            .target = leader,
                            .planned = flood->planned,
                            .planned_heal = never,
                            .on = {.event = "reached",
                                   .match = "snapshot-taken",
                                   .node = leader,
                                   .after = (request == faults.end() ? flood : request)->id,
                                   .delay = 30ms},
                            .lasts = 20ms,
                            .latest = flood->latest + for_snapshot};
  const FaultRecord election{.id = round + "/sender-leads",
                             .fault = "elect",
                             .target = leader,
                             .planned = flood->planned,
                             .planned_heal = never,
                             .on = {.event = "healed", .match = restart.id, .delay = 100ms},
                             .until = {.event = "ack", .match = "change", .node = leader},
                             .lasts = for_election,
                             .latest = restart.latest + for_election};
  flood->lasts = for_snapshot;
  flood->until = {.event = "applied", .match = restart.id};
  for (auto later = flood + 1; later != faults.end(); ++later)
    if (later->latest != never) later->latest += for_election / 4;
  FaultRecord& away = absence_in(faults);
  away.planned_heal = std::max(away.planned_heal, restart.latest);
  away.until = {.event = "healed", .match = election.id};
  faults.insert(flood + 1, {restart, election});
}

}  // namespace clew
