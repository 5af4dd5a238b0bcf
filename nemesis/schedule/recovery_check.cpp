#include "nemesis/schedule/recovery_check.h"

#include <algorithm>
#include <string>

#include "harness/fault_effects.h"
#include "nemesis/schedule/scenarios.h"

namespace clew {

std::vector<FaultRecord> recovery_check(int number, Nanos start) {
  constexpr Nanos lasts = std::chrono::milliseconds(1), longest = std::chrono::seconds(20);
  const std::string round = "recovery-check#" + std::to_string(number);
  const FaultRecord some{.id = round + "/some",
                         .fault = "quorum",
                         .kind = "commit",
                         .target = "follower",
                         .planned = start,
                         .planned_heal = start + lasts};
  FaultRecord others = some;
  others.id = round + "/others";
  others.target = "not-hit:" + some.id;
  others.planned_heal = never;
  others.on = {.event = "healed", .match = some.id};
  others.latest = start + longest;
  others.lasts = lasts;
  return {some, others};
}

bool needs_quick_restarts(const std::string& scenario) {
  return std::ranges::any_of(scenario_at(scenario, scenario, {}), [](const FaultRecord& step) {
    const FaultEffects effects = effects_of(step);
    return effects.partial_network && (effects.observes_only || effects.needs_voter);
  });
}

bool needs_recovery_check(const std::vector<FaultRecord>& round) {
  return std::ranges::any_of(round, [](const FaultRecord& fault) {
    const FaultEffects effects = effects_of(fault);
    return fault.applied != never && (effects.restarts_servers || effects.floods);
  });
}

}  // namespace clew
