#include "nemesis/planner/scenario_profile.h"

#include <map>
#include <mutex>

#include "harness/fault_effects.h"
#include "nemesis/rounds/tuning.h"
#include "nemesis/schedule/optional_steps.h"
#include "nemesis/schedule/scenarios.h"
#include "nemesis/targets.h"

namespace clew {

double ScenarioProfile::length_in_elections() const {
  return elections + timers / (1.0 * rounds::tuning::usual_election);
}

std::string system_trigger(const FaultRecord& step) {
  return step.on.event == trigger_event::reached || step.on.event == trigger_event::fsync
             ? step.on.event + " " + step.on.match
             : "";
}

namespace {

ScenarioProfile profile_of_steps(const std::string& name) {
  ScenarioProfile profile;
  for (const FaultRecord& step : scenario_at(name, name, {})) {
    const FaultEffects effects = effects_of(step);
    const bool hits_leader = TargetParts(step.target).from[0] == "leader" || step.target == "all";
    const bool disrupts = !effects.clients_only && !effects.floods && !effects.compacts;
    const Nanos lasts = step.on.event.empty() ? step.planned_heal - step.planned : step.lasts;
    profile.faults.insert(step.fault + ":" + step.kind);
    profile.elections += (hits_leader && disrupts) || effects.needs_voter ? 1 : 0;
    profile.restarts += effects.restarts_servers ? 1 : 0;
    profile.timers += step.on.delay + (step.until.event.empty() ? lasts : step.until.delay);
    profile.awaits_all_nodes |= has_flag(step, "until-read");
  }
  for (const FaultRecord& step : required_steps(name))
    profile.triggers.insert(system_trigger(step));
  profile.triggers.erase("");
  return profile;
}

}  // namespace

// Each choice of a round asks for all scenarios.
const ScenarioProfile& scenario_profile(const std::string& name) {
  static std::mutex mutex;
  static std::map<std::string, ScenarioProfile> profiles;
  const std::lock_guard lock(mutex);
  if (const auto known = profiles.find(name); known != profiles.end()) return known->second;
  return profiles[name] = profile_of_steps(name);
}

}  // namespace clew
