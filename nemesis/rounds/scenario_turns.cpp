#include "nemesis/rounds/scenario_turns.h"

#include <algorithm>

#include "harness/fault_effects.h"
#include "harness/fault_state/round_step.h"
#include "nemesis/planner/scenario_profile.h"
#include "nemesis/rounds/tuning.h"

namespace clew::rounds {
namespace {

// A search cannot tell, since it draws a run before it plays it.
std::vector<std::string> missing_situations(const std::string& name, const PlannerSetting& run) {
  std::vector<std::string> aims = scenario_traits(name).aims;
  std::erase_if(aims, [&](const std::string& aim) {
    return !run.is_live() || !run.is_observable(aim) || run.times_reached(aim) > 0;
  });
  return aims;
}

Chooser::Goals goals_of(const std::string& name, const PlannerSetting& run) {
  Chooser::Goals goals{{name, 1}};
  for (const std::string& fault : scenario_profile(name).faults)
    goals["fault " + fault] = tuning::new_fault;
  for (const std::string& aim : missing_situations(name, run))
    goals["situation " + aim] = tuning::new_situation;
  const std::string tested = scenario_traits(name).tests;
  for (const tuning::ProtocolRule& rule : tuning::rules)
    if (rule.name == tested) goals["rule " + tested] = rule.worth;
  return goals;
}

ScenarioState state_of(const std::string& name) {
  return {.name = name,
          .traits = scenario_traits(name),
          .restarts_servers = scenario_profile(name).restarts > 0};
}

}  // namespace

ScenarioTurns::Record ScenarioTurns::record_of(const std::string& name) const {
  const auto found = records_.find(name);
  return found == records_.end() ? Record{} : found->second;
}

std::chrono::duration<double> ScenarioTurns::cost(const std::string& name,
                                                  const PlannerSetting& run) const {
  if (const std::optional<Nanos> length = record_of(name).length)
    return std::max<Nanos>(*length, tuning::pause);
  const ScenarioProfile& profile = scenario_profile(name);
  return tuning::pause + profile.elections * run.election + profile.restarts * run.restart +
         profile.timers * state_of(name).time_scale(run);
}

// A search may end at any time.
bool ScenarioTurns::is_time_scarce(const PlannerSetting& run, Nanos end) const {
  if (!run.is_live()) return true;
  std::chrono::duration<double> needed{};
  for (const std::string& name : run.scenarios) needed += cost(name, run);
  return run.time_scale > 1 && end < tuning::scarce_time * needed;
}

// A situation may yet be reached by other rounds, as the log grows.
bool ScenarioTurns::waits_in_vain(const std::string& name, const PlannerSetting& run) const {
  return std::ranges::any_of(scenario_profile(name).triggers, [&](const std::string& trigger) {
    return missed_.count(trigger) >= tuning::vain_waits && !fired_.contains(trigger) &&
           run.times_reached(trigger.substr(trigger.find(' ') + 1)) == 0;
  });
}

std::vector<std::string> ScenarioTurns::open(const PlannerSetting& run, Nanos time_left) const {
  std::vector<std::string> names = run.scenarios;
  std::erase_if(names, [&](const std::string& name) {
    // A scenario without an election is short on a slow system too.
    const double scale = scenario_profile(name).length_in_elections() < 1 ? 1 : run.time_scale;
    return time_left < tuning::shortest_round * scale ||
           (run.scenarios.size() > 1 && waits_in_vain(name, run));
  });
  return names;
}

std::string ScenarioTurns::choose(const PlannerSetting& run, const Draft& draft, int turn) const {
  const bool by_lot = turn % tuning::rounds_in_a_lot == 0 && is_time_scarce(run, draft.end);
  const bool has_silent_node = run.has_silent_node && run.has_silent_node();
  const std::vector<std::string> names = open(run, draft.end - draft.start);
  std::vector<Chooser::Offer> offers;
  for (const std::string& name : names) {
    if (has_silent_node && scenario_profile(name).awaits_all_nodes)
      offers.emplace_back();
    else if (by_lot)
      offers.push_back({{{name, 1}}});
    else
      offers.push_back({goals_of(name, run), cost(name, run).count()});
  }
  return names[chooser_.best(offers, draft.rng)];
}

Nanos ScenarioTurns::draw(const PlannerSetting& run, Draft& draft) const {
  ScenarioState state = state_of(draft.name);
  state.plays = draft.number;
  // Half of a search's rounds are varied like repeats.
  const bool is_repeat = run.is_live() ? has_completed(draft.name) : draft.rng.chance(0.5);
  state.completed = is_repeat ? 1 : 0;
  draft.steps = state.round(run, {}, absence_, draft.rng);
  for (FaultRecord& step : draft.steps) {
    scale_times(step, {}, state.time_scale(run));
    for (Trigger* trigger : {&step.on, &step.until})
      if (!run.is_live() && trigger->event == trigger_event::ack)
        trigger->count = std::min(trigger->count, tuning::most_awaited_acks);
  }
  return in_elections(scenario_profile(draft.name).length_in_elections(),
                      std::max<Nanos>(draft.election, tuning::usual_election));
}

void ScenarioTurns::count(const std::string& name, const PlannerSetting& run) {
  chooser_.count(goals_of(name, run));
}

void ScenarioTurns::see_triggers(const Round& played, const std::set<std::string>& triggers) {
  for (const std::string& trigger : triggers) {
    const auto step = std::ranges::find(played, trigger, system_trigger);
    if (step == played.end()) continue;
    if (step->due == never)
      missed_.insert(trigger);
    else
      fired_.insert(trigger);
  }
}

void ScenarioTurns::learn(const Round& played, const PlannerSetting& run) {
  const std::string name = step_of(played.front()).scenario;
  // The runs of a search have different settings, so what one missed says little about the next.
  if (!run.is_live()) return count(name, run);
  bool is_complete = true, has_stalled = false, had_no_snapshot = false;
  for (const FaultRecord& step : played) {
    is_complete &= step.applied != never;
    has_stalled |= effects_of(step).pauses_writes && step.healing != never &&
                   step.healing - step.planned_heal > tuning::notable_stall * run.time_scale;
    had_no_snapshot |= step.on.match == "snapshot-installed" && step.due == never;
  }
  see_triggers(played, scenario_profile(name).triggers);
  Record& record = records_[name];
  ++record.plays;
  record.completed += is_complete ? 1 : 0;
  if (had_no_snapshot)
    absence_ = std::min(absence_ * tuning::absence_step, tuning::longest_absence);
  if (has_stalled && record.plays == 1) return;
  const bool is_doubtful =
      !is_complete || scenario_traits(name).repeat_first || !missing_situations(name, run).empty();
  chooser_.count(goals_of(name, run), is_doubtful ? tuning::doubtful_round : 1);
}

}  // namespace clew::rounds
