#include "nemesis/exam/exam_rounds.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "harness/fault_effects.h"
#include "harness/fault_state/awaits_writes.h"
#include "harness/util/nearest.h"
#include "nemesis/rounds/tuning.h"
#include "nemesis/schedule/named_rounds.h"
#include "nemesis/schedule/optional_steps.h"
#include "nemesis/schedule/scenarios.h"

namespace clew {
namespace {

using namespace std::chrono_literals;
namespace tuning = rounds::tuning;
using Status = ExperimentResult::Status;

constexpr double least_stretch = 0.5;
// A step outlasts the limit of the liveness check by this much, which counts up to the last
// request.
constexpr Nanos outage_margin = 8s;
constexpr int most_misses = 3, most_misses_up_to_system = 2, most_spoiled_rounds = 6;
constexpr int growth_after_miss = 3;
// A round at one node counts for all groups that it leads, so a few reach nearly all.
constexpr std::size_t group_rounds_per_node = 4;
constexpr double elections_in_round = 4;  // About.

Nanos length_of(const FaultRecord& step) {
  return step.on.event.empty() ? step.planned_heal - step.planned : step.lasts;
}

void set_length(FaultRecord& step, Nanos length) {
  (step.on.event.empty() ? step.planned_heal : step.lasts) = length;
}

bool follows_restart(const FaultRecord& step, const std::vector<FaultRecord>& round) {
  const auto earlier = std::ranges::find(round, step.on.match, &FaultRecord::id);
  return earlier != round.end() && step.on.event == trigger_event::healed &&
         effects_of(*earlier).restarts_servers;
}

// Whether `played` did what the only step of an experiment does, as the calibration's kill may.
bool stands_for(const FaultRecord& played, const FaultRecord& only_step) {
  return played.fault == only_step.fault && awaits_failover(played) && awaits_failover(only_step);
}

}  // namespace

FaultRecord until_failover(const std::string& id, const std::string& fault,
                           const std::string& target, Nanos longest_outage) {
  FaultRecord step = scenario_at("leader-killed", "", {}).front();
  step.id = id;
  step.fault = fault;
  step.target = target;
  step.planned_heal = longest_outage + outage_margin;
  step.until.node = "not-hit:" + id;
  return step;
}

ExamRounds::ExamRounds(ExamPlan plan) : plan_(std::move(plan)) {
  for (const ExamPlan::Entry& entry : plan_.entries) {
    State& state = states_.emplace_back(State{entry, &experiment_named(entry.result.name)});
    for (const std::string& target : entry.targets) state.cases.push_back({target});
  }
  if (!plan_.is_binding)  // There may be no time for all.
    std::ranges::stable_partition(states_, [](const State& it) { return it.experiment->is_quick; });
}

void ExamRounds::see_leaders(std::map<std::string, std::string> by_group) {
  leaders_ = std::move(by_group);
  std::set<std::string> nodes;
  for (const auto& [group, leader] : leaders_) nodes.insert(leader);
  most_group_rounds_ = std::max(most_group_rounds_, group_rounds_per_node * nodes.size());
}

void ExamRounds::observe_by(std::function<bool(const std::string&)> is_observable) {
  is_observable_ = std::move(is_observable);
}

std::string ExamRounds::open_group(const State& state) const {
  for (const auto& [group, leader] : leaders_)
    if (!state.met_groups.contains(group)) return group;
  return {};
}

bool ExamRounds::is_met(const State& state, const Case& it) const {
  if (state.plan.is_for_each_group) return it.met > 0 && open_group(state).empty();
  return it.met >= state.plan.times;
}

bool ExamRounds::is_due(const State& state, const Case& it) const {
  if (state.plan.result.status != Status::open || is_met(state, it) ||
      (is_only_quick_ && !state.experiment->is_quick))
    return false;
  if (state.plan.is_for_each_group)
    return it.missed < most_misses && std::cmp_less(it.drawn, most_group_rounds_);
  int misses = most_misses;
  if (it.miss && it.miss->is_up_to_system) {
    const auto is_hidden = [this](const FaultRecord& step) {
      return step.on.event == trigger_event::reached && !is_observable_(step.on.match);
    };
    misses = std::ranges::any_of(required_steps(state.experiment->name), is_hidden)
                 ? 1
                 : most_misses_up_to_system;
  }
  return it.drawn - it.met < misses;
}

Nanos ExamRounds::draw(rounds::Draft& draft) {
  if (draft.end - draft.start < tuning::shortest_round) return {};
  // A repeat waits for the others, in case the system needs a while.
  for (int misses = 0; misses < (is_only_quick_ ? 1 : most_misses); ++misses)
    for (State& state : states_)
      for (Case& it : state.cases) {
        if (it.drawn - it.met > misses || !is_due(state, it)) continue;
        draft.name = state.experiment->name;
        draft.number = std::max(draft.number, ++state.rounds);
        draft.steps = round_of_case(state, it, draft);
        ++it.drawn;
        return draft.elections(elections_in_round);
      }
  return {};
}

std::vector<FaultRecord> ExamRounds::round_of_case(const State& state, const Case& it,
                                                   const rounds::Draft& draft) const {
  std::vector<FaultRecord> round = scenario_at(draft.name, draft.round(), {});
  omit_steps(round, state.plan.omitted_steps);
  if (!it.target.empty()) round.front().target = it.target;
  const int growth = static_cast<int>(std::pow(growth_after_miss, it.missed));
  const double stretch =
      growth * std::max(least_stretch, 1.0 * draft.election / tuning::usual_election);
  const Nanos longest = pace_.longest_outage + outage_margin;
  const auto stretched = [&](Nanos time, double factor) {
    if (time < tuning::shortest_scaled) return time;
    if (time > progress_limit) return longest;
    return std::min<Nanos>(std::chrono::round<std::chrono::milliseconds>(time * factor),
                           progress_limit);
  };
  for (FaultRecord& step : round) {
    // A slow election is no reason for more writes.
    Nanos length = stretched(length_of(step), effects_of(step).floods ? growth : stretch);
    if (follows_restart(step, round) && length >= tuning::shortest_scaled && length < longest)
      length += std::chrono::ceil<std::chrono::milliseconds>(pace_.restart);
    set_length(step, length);
    step.on.delay = stretched(step.on.delay, std::min(stretch, 5.0));
    // A step waits for those before it, and the player gives it up if they fail.
    if (!step.on.event.empty()) step.latest = longest_exam;
    step.until.delay *= growth;
    if (step.until.event == trigger_event::reached) step.until.count *= growth;
    if (state.plan.is_for_each_group) step.group = open_group(state);
  }
  return round;
}

void ExamRounds::learn(const std::vector<FaultRecord>& /*drawn*/, const rounds::Played& played) {
  for (std::vector<FaultRecord>& round : named_rounds(played.steps))
    for (State& state : states_) {
      const std::string& name = state.experiment->name;
      if (step_of(round.front()).scenario == name) {
        judge(state, round);
      } else if (round.size() == 1 && round.front().saw_until) {
        const std::vector<FaultRecord> own = scenario_at(name, name, {});
        if (own.size() != 1 || !stands_for(round.front(), own.front())) continue;
        FaultRecord step = round.front();
        step.id = own.front().id;
        if (!miss_of(*state.experiment, {step})) judge(state, {step});
      }
    }
}

void ExamRounds::judge(State& state, const std::vector<FaultRecord>& round) {
  const FaultRecord& first = round.front();
  const std::vector<std::string> hit = nodes_hit(first.hit);
  const auto it = std::ranges::find_if(state.cases, [&](const Case& each) {
    return each.target.empty() || each.target == first.target || std::vector{each.target} == hit ||
           state.plan.is_for_each_group;
  });
  if (it == state.cases.end()) return;
  it->miss = miss_of(*state.experiment, round);
  if (it->miss && it->miss->is_spoiled) {
    if (++it->spoiled < most_spoiled_rounds) {  // No miss: more time would not have helped.
      it->drawn = it->met + it->missed;
      return;
    }
    it->miss.reset();
  }
  ++(it->miss ? it->missed : it->met);
  it->drawn = std::max(it->drawn, it->met + it->missed);
  if (it->miss) return;
  if (first.target == "leader") state.met_groups.insert(first.group);
  for (const auto& [group, leader] : leaders_)
    if (contains(hit, leader)) state.met_groups.insert(group);
}

std::vector<std::string> ExamRounds::remaining() const {
  std::vector<std::string> names;
  for (const State& state : states_)
    if (std::ranges::any_of(state.cases, [&](const Case& it) { return is_due(state, it); }))
      names.push_back(state.experiment->name);
  return names;
}

ExperimentResult ExamRounds::result_of(const State& state, const Untested& why_unplayed) const {
  ExperimentResult result = state.plan.result;
  const auto is_done = [&](const Case& it) { return is_met(state, it); };
  result.cases = state.cases.size();
  result.met_cases = static_cast<std::uint64_t>(std::ranges::count_if(state.cases, is_done));
  if (state.plan.is_for_each_group && !leaders_.empty()) {
    result.cases = leaders_.size();
    result.met_cases = static_cast<std::uint64_t>(std::ranges::count_if(
        leaders_, [&](const auto& it) { return state.met_groups.contains(it.first); }));
  }
  const auto open = std::ranges::find_if_not(state.cases, is_done);
  if (open == state.cases.end()) {
    result.status = Status::met;
    result.why = result.enable = "";
  }
  if (result.status != Status::open) return result;
  const bool is_ended = !is_due(state, *open);
  if (open->miss) {
    result.why = open->miss->why;
    if (!is_ended) result.enable = why_unplayed.enable;
  } else if (is_ended) {
    result.why = "its rounds reached " + std::to_string(result.met_cases) + " of " +
                 std::to_string(result.cases) + " groups";
  } else {
    result.why = why_unplayed.why;
    result.enable = why_unplayed.enable;
  }
  const auto is_missed = [&](const Case& it) {
    return !is_done(it) && (it.miss ? !it.miss->is_up_to_system : is_due(state, it));
  };
  if (!plan_.is_binding || std::ranges::none_of(state.cases, is_missed))
    result.status = Status::left_out;
  return result;
}

Exam ExamRounds::result(const Untested& why_unplayed) const {
  Exam exam{.unclaimed = plan_.unclaimed};
  for (const State& state : states_) exam.experiments.push_back(result_of(state, why_unplayed));
  return exam;
}

}  // namespace clew
