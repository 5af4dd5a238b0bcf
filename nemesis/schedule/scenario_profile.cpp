#include "nemesis/schedule/scenario_profile.h"

#include <algorithm>

#include "harness/fault_effects.h"
#include "nemesis/parameters.h"
#include "nemesis/schedule/scenarios.h"

namespace clew {
namespace {

using Area = ScenarioProfile::Area;

Area area_of(const FaultRecord& step) {
  const FaultEffects effects = effects_of(step);
  if (effects.changes_membership) return Area::membership;
  if (effects.floods) return Area::snapshots;
  return effects.restarts_servers ? Area::crashes : Area::network;
}

// A step that hits the leader waits for the next one; other long steps for their scaled timer.
double cost_of(const FaultRecord& step) {
  constexpr std::chrono::duration<double, std::milli> election{600};
  const FaultEffects effects = effects_of(step);
  const bool hits_leader = step.target.starts_with("leader") || step.target == "all";
  const bool disrupts = !effects.clients_only && !effects.floods && !effects.compacts;
  const Nanos lasts = step.on.event.empty() ? step.planned_heal - step.planned : step.lasts;
  const Nanos timed = step.on.delay + (step.until.event.empty() ? lasts : step.until.delay);
  return ((hits_leader && disrupts) || effects.needs_voter ? 1 : 0) + timed / election;
}

}  // namespace

ScenarioProfile scenario_profile(const std::string& name) {
  ScenarioProfile profile;
  for (const FaultRecord& step : scenario_at(name, name, {})) {
    profile.area = std::max(profile.area, area_of(step));
    profile.cost += cost_of(step);
    profile.restarts += effects_of(step).restarts_servers ? 1 : 0;
    if (has_flag(step, "until-read")) profile.awaits_all_nodes = true;
  }
  return profile;
}

}  // namespace clew
