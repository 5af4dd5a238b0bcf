#include "nemesis/schedule/recovery_check.h"

#include <algorithm>
#include <string>

#include "harness/fault_effects.h"
#include "nemesis/schedule/optional_steps.h"
#include "nemesis/schedule/scenarios.h"

namespace clew {

bool demands_recovery(const FaultRecord& step) {
  const FaultEffects effects = effects_of(step);
  return effects.pauses_writes || effects.ends_with_restart ||
         (effects.partial_network && (effects.observes_only || effects.needs_voter));
}

bool is_recovery_check(const FaultRecord& step) {
  return step_of(step).scenario == "recovery-check";
}

FaultRecord recovery_check(int number, bool is_second, Nanos start) {
  const std::string round = "recovery-check#" + std::to_string(number);
  return {.id = round + (is_second ? "/others" : "/some"),
          .fault = "quorum",
          .kind = "commit",
          .target = is_second ? "not-hit:" + round + "/some" : "follower",
          .planned = start,
          .planned_heal = start + std::chrono::milliseconds(1)};
}

std::vector<std::string> scenarios_to_play(std::vector<std::string> playable,
                                           bool checks_recovery) {
  if (!checks_recovery)
    std::erase_if(playable, [](const std::string& name) {
      return std::ranges::any_of(required_steps(name), demands_recovery);
    });
  for (const std::string& name : std::vector(playable))
    std::erase(playable, scenario_traits(name).replaces);
  return playable;
}

bool needs_recovery_check(const std::vector<FaultRecord>& round) {
  return std::ranges::any_of(round, [](const FaultRecord& fault) {
    const FaultEffects effects = effects_of(fault);
    return fault.applied != never && (effects.restarts_servers || effects.floods);
  });
}

}  // namespace clew
