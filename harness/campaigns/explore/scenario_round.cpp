// A scenario, fitted and varied as in a steered run.

#include <algorithm>

#include "harness/campaigns/explore/draft.h"
#include "harness/campaigns/explore/tuning.h"
#include "harness/util/nearest.h"
#include "nemesis/planner/adaptation.h"
#include "nemesis/planner/scenario_profile.h"
#include "nemesis/planner/tuning.h"
#include "nemesis/schedule/optional_steps.h"
#include "nemesis/schedule/rounds.h"

namespace clew::explore {

Nanos draw_scenario(Draft& draft, const std::string& name, int number) {
  const Palette& palette = draft.palette;
  const PlannerSetting run{
      .nodes = palette.nodes.size(),
      .time_scale = std::max(1.0, draft.election / (1.0 * planning::usual_election)),
      .election = draft.election,
      .tears_writes = palette.keeps_writes,
      .restart_shortens_log = palette.restart_shortens_log,
      .is_observable = [&](const std::string& it) { return !contains(palette.unobservable, it); }};
  const ScenarioState state{name, scenario_traits(name), number, draft.rng.chance(0.5) ? 1 : 0};
  draft.steps = state.round(run, Nanos{0}, 1, draft.rng);
  omit_steps(draft.steps, palette.omitted_steps);
  if (!palette.has_large_values) spare_large_values(draft.steps);
  for (FaultRecord& step : draft.steps) {
    scale_times(step, Nanos{0}, state.time_scale(run));
    for (Trigger* trigger : {&step.on, &step.until})
      if (trigger->event == trigger_event::ack)
        trigger->count = std::min(trigger->count, tuning::most_awaited_acks);
  }
  return in_elections(scenario_profile(name).length_in_elections(),
                      std::max<Nanos>(draft.election, planning::usual_election));
}

}  // namespace clew::explore
