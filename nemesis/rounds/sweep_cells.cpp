#include "nemesis/rounds/sweep_cells.h"

#include <algorithm>
#include <utility>

#include "harness/fault_effects.h"
#include "harness/fault_state/round_step.h"
#include "harness/util/nearest.h"
#include "nemesis/executor/moment_watch.h"
#include "nemesis/parameters.h"
#include "nemesis/rounds/tuning.h"
#include "nemesis/schedule/plan.h"
#include "nemesis/targets.h"

namespace clew::rounds {
namespace {

constexpr const char* subject_node = "subject";
constexpr Nanos writes_drain = std::chrono::milliseconds(100);

FaultEffects effects_of_strike(const Strike& strike) {
  return effects_of({.fault = strike.fault.fault, .kind = strike.fault.kind});
}

std::vector<std::string> strike_targets(const FaultSpec& spec, const AvailableFaults& available) {
  if (!spec.target.empty()) return {spec.target};
  const FaultRecord plan{.fault = spec.fault, .kind = spec.kind};
  const FaultEffects effects = effects_of(plan);
  if (effects.floods) return {"all"};
  const bool moves_leader = spec.fault == "elect" || spec.kind == "transfer";
  std::vector<std::string> targets;
  if (takes_target(plan, "one")) {
    targets = {trigger_node, subject_node};
    if (available.has_leader && available.nodes.size() > 1)
      targets.emplace_back(moves_leader ? "follower" : "leader");
    if (effects.stops_nodes && effects.restarts_servers && !effects.changes_membership)
      targets.emplace_back("all");
  }
  if (takes_target(plan, "n1->others"))
    targets.insert(targets.end(), {"trigger->others", "others->trigger"});
  return targets;
}

}  // namespace

std::vector<Strike> strikes_of(const AvailableFaults& available) {
  std::vector<AvailableFaults::Faults> faults = available.faults;
  if (available.may_elect) faults.push_back({{{.fault = "elect"}}});
  if (available.may_flood) faults.push_back({{{.fault = "flood"}}, 2});
  std::vector<Strike> strikes;
  for (const AvailableFaults::Faults& each : faults)
    for (const FaultSpec& spec : each.specs) {
      if (effects_of({.fault = spec.fault}).pauses_writes) continue;  // Each cell is tried idle.
      const auto listed =
          std::ranges::find(tuning::strike_weights, spec.fault, &tuning::Weight::name);
      for (std::string& target : strike_targets(spec, available))
        strikes.push_back({spec, std::move(target),
                           available.are_faults_named || listed == tuning::strike_weights.end()
                               ? std::max(1.0, each.weight / 2.0)
                               : listed->weight});
    }
  return strikes;
}

bool fits(const Strike& strike, const Operation& operation, const SweepMoment& moment) {
  const FaultEffects effects = effects_of_strike(strike);
  if (TargetParts(strike.target).has(trigger_node) && !moment.has_node()) return false;
  if (strike.target == subject_node && moment.is_at_subject) return false;  // It is the trigger.
  // Before the cluster has formed it has no leader, and no clients or members to work with.
  if (!operation.add)
    return (effects.stops_nodes || effects.only_cuts_links) && !effects.changes_membership &&
           (strike.target == trigger_node || strike.target == "all");
  // Two changes at once can leave a correct cluster without a quorum for good.
  return !operation.changes_members || !effects.changes_membership;
}

std::vector<SweepMoment> moments_of(const std::vector<FaultRecord>& round,
                                    const std::vector<Moment>& seen) {
  const auto begin = std::ranges::find_if(round, observes_moments);
  const bool has_subject = !is_in_first_start(*begin);
  const std::vector<std::string> subject = nodes_hit(begin->hit);
  std::vector<SweepMoment> moments;
  for (const Moment& it : seen) {
    if (it.round != round_of(*begin) || it.event == Moment::recovered) continue;
    SweepMoment moment{it.event,
                       it.match,
                       has_subject && contains(subject, it.node),
                       has_subject ? it.time - round.front().applied : it.time,
                       {it.node}};
    const auto same = std::ranges::find(moments, moment.name(), &SweepMoment::name);
    if (same == moments.end())
      moments.push_back(std::move(moment));
    else
      same->nodes.push_back(it.node);
  }
  return moments;
}

OperationSteps add_operation(Draft& draft, const Operation& operation, bool is_idle) {
  const std::string subject = draft.add_mark(operation.subject, {}, never);
  if (!operation.add) return {subject, subject};
  draft.steps.back().looks_first = true;
  Trigger start{.event = trigger_event::applied, .match = subject};
  if (!is_idle) return operation.add(draft, subject, start);
  // The next write would repair much.
  const std::size_t pause = draft.steps.size();
  draft.add({.id = draft.next_id("write-pause"),
             .fault = "write-pause",
             .target = "all",
             .planned_heal = never,
             .on = start},
            longest_step);
  start.delay = writes_drain + draft.elections(tuning::longest_moment);
  const OperationSteps steps = operation.add(draft, subject, start);
  FaultRecord& idle = draft.steps[pause];
  idle.lasts = 2 * steps.length + start.delay;
  idle.until = {.event = trigger_event::healed, .match = steps.step, .delay = draft.election / 2};
  if (draft.available.checks_recovery) idle.parameters = {{"until-read", "true"}};
  return steps;
}

std::string add_strike(Draft& draft, const OperationSteps& operation, const SweepMoment& moment,
                       const Strike& strike) {
  const std::string subject = "hit:" + draft.steps.front().id;
  const bool is_first_start = operation.begin == operation.step;
  const FaultEffects effects = effects_of_strike(strike);
  FaultRecord fault = draft.deal(strike.fault, effects.stops_nodes ? "storm" : "clients");
  fault.target = strike.target == subject_node ? subject : strike.target;
  if (strike.fault.kind == "transfer") fault.parameters = {{"may-fail", "true"}};
  if (fault.fault == "elect") fault.parameters = {{"once", "true"}};
  const bool is_instant = (effects.restarts_servers && draft.rng.chance(0.75)) || effects.floods;
  if (fault.lasts == never)
    fault.lasts = is_instant ? draft.between(tuning::shortest_fault, tuning::longest_moment)
                             : draft.between(0.5, tuning::longest_fault);
  Nanos latest = longest_step;
  if (is_first_start) {
    std::vector<std::string> nodes = moment.nodes;
    std::erase_if(nodes,
                  [&](const std::string& it) { return !contains(draft.available.nodes, it); });
    fault.on = {moment.event, moment.match, nodes.empty() ? "" : draft.rng.pick(nodes)};
  } else if (moment.has_node()) {
    fault.on = {moment.event, moment.match, (moment.is_at_subject ? "" : "not-") + subject,
                operation.begin};
    latest = std::chrono::ceil<std::chrono::milliseconds>(moment.time * 3 / 2) + writes_drain +
             draft.elections(tuning::longest_fault);
  } else {
    fault.on = {moment.event,
                moment.event == trigger_event::applied ? operation.begin : operation.step};
    fault.on.delay = draft.moment();
  }
  // The cluster stays idle until the strike is over.
  for (FaultRecord& step : draft.steps)
    if (effects_of(step).pauses_writes) {
      const Nanos more = std::chrono::ceil<std::chrono::milliseconds>(moment.time) + fault.lasts;
      step.until.delay += more;
      step.lasts += more;
    }
  return draft.add(std::move(fault), latest);
}

}  // namespace clew::rounds
