#include "nemesis/rounds/sweep_cells.h"

#include <algorithm>
#include <utility>

#include "harness/fault_effects.h"
#include "harness/fault_state/round_step.h"
#include "harness/fault_uses.h"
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
  std::vector<std::string> targets;
  if (takes_target(plan, "one")) {
    targets = {trigger_node, subject_node};
    if (available.has_leader && available.nodes.size() > 1)
      targets.emplace_back(uses_of(plan).moves_leader ? "follower" : "leader");
    if (effects.stops_nodes && effects.restarts_servers && !effects.changes_membership)
      targets.emplace_back("all");
  }
  if (takes_target(plan, "n1->others"))
    targets.insert(targets.end(), {"trigger->others", "others->trigger"});
  return targets;
}

bool is_same_burst(const SweepMoment& one, const SweepMoment& other) {
  return one.nodes.front() == other.nodes.front() &&
         std::chrono::abs(one.time - other.time) < std::chrono::milliseconds(1);
}

// Servers create and remove a file at once to test a folder. No crash depends on that one.
bool is_of_scratch_file(const SweepMoment& moment, const std::vector<SweepMoment>& all) {
  const std::size_t path = moment.match.find(' ');
  const auto burst_has = [&](const std::string& operation) {
    return std::ranges::any_of(all, [&](const SweepMoment& it) {
      return it.match == operation + moment.match.substr(path) && is_same_burst(it, moment);
    });
  };
  return moment.event == trigger_event::file && path != std::string::npos && burst_has("create") &&
         burst_has("unlink") && !burst_has("fsync") && !burst_has("rename");
}

}  // namespace

std::vector<Strike> strikes_of(const AvailableFaults& available) {
  std::vector<FaultSpec> kinds = available.kinds();
  for (const FaultSpec& helper : available.helpers)
    if (uses_of(helper.plan()).in_sweep) kinds.push_back(helper);
  std::vector<Strike> strikes;
  for (const FaultSpec& spec : kinds) {
    if (effects_of({.fault = spec.fault}).pauses_writes) continue;  // Each cell is tried idle.
    for (const std::string& target : strike_targets(spec, available)) {
      const FaultUses uses = uses_of({.fault = spec.fault, .kind = spec.kind, .target = target});
      const auto tier = static_cast<std::size_t>(uses.sweep_tier - 1);
      strikes.push_back({spec, target, false, tier});
      if (!uses.no_retry_flag.empty()) strikes.push_back({spec, target, true, tier});
    }
  }
  return strikes;
}

bool fits(const Strike& strike, const Operation& operation, const SweepMoment& moment) {
  const FaultEffects effects = effects_of_strike(strike);
  if (TargetParts(strike.target).has(trigger_node) && !moment.has_node()) return false;
  if (strike.target == trigger_node && moment.is_at_subject) return false;  // It is the subject.
  if (moment.is_in_burst &&
      !((effects.stops_nodes || effects.fails_disk_calls) &&
        (strike.target == "all" ||
         strike.target == (moment.is_at_subject ? subject_node : trigger_node))))
    return false;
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
  if (begin == round.end()) return {};
  const bool has_subject = !is_in_first_start(*begin);
  const std::vector<std::string> subject = nodes_hit(begin->hit);
  std::vector<SweepMoment> moments;
  for (const Moment& it : seen) {
    if (it.round != round_of(*begin) || it.event == Moment::recovered) continue;
    SweepMoment moment{it.event,
                       it.match,
                       has_subject && contains(subject, it.node),
                       has_subject ? it.time - begin->applied : it.time,
                       {it.node}};
    const auto same = std::ranges::find(moments, moment.name(), &SweepMoment::name);
    if (same == moments.end())
      moments.push_back(std::move(moment));
    else
      same->nodes.push_back(it.node);
  }
  return moments;
}

std::vector<SweepMoment> distinct_moments(const std::vector<SweepMoment>& moments,
                                          const std::set<std::string>& routine) {
  std::vector<SweepMoment> distinct;
  for (SweepMoment it : moments) {
    const bool is_line = it.event == trigger_event::log;
    const auto is_with = [&](const SweepMoment& other) { return is_same_burst(it, other); };
    it.is_routine = routine.contains(it.event + it.match);
    it.is_in_burst =
        Trigger{.event = it.event}.is_of_disk() && std::ranges::any_of(distinct, is_with);
    // The subject's first write or message in an operation is special, even if it is routine.
    if ((it.is_routine && (is_line || !it.is_at_subject)) || is_of_scratch_file(it, moments))
      continue;
    // A fault cannot tell the lines of one burst apart, while a file operation waits for it.
    if (!is_line || std::ranges::none_of(distinct, [&](const SweepMoment& other) {
          return other.event == trigger_event::log && is_with(other);
        }))
      distinct.push_back(std::move(it));
  }
  return distinct;
}

OperationSteps add_operation(Draft& draft, const Operation& operation, bool is_idle) {
  const std::string subject = draft.add_mark(operation.subject, {}, never);
  if (!operation.add) return {subject, subject};
  draft.steps.back().looks_first = true;
  const OperationSteps steps =
      operation.add(draft, subject, {.event = trigger_event::applied, .match = subject});
  const auto begin = std::ranges::find(draft.steps, steps.begin, &FaultRecord::id);
  begin->parameters = {{"observe", "true"}};
  if (!is_idle) return steps;
  // The next write would repair much. What leads up to the operation needs the writes, though.
  FaultRecord pause{.id = draft.next_id("write-pause"),
                    .fault = "write-pause",
                    .target = "all",
                    .planned_heal = never,
                    .on = begin->on,
                    .lasts = 2 * steps.length + draft.elections(tuning::longest_round),
                    .latest = begin->latest};
  Round pauses;
  // In many systems a read is an entry of the log too.
  if (draft.available.has_helper("client-pause")) {
    pauses.push_back(pause);
    pauses.back().id = draft.next_id(pauses.back().fault = "client-pause");
  }
  if (draft.available.checks_recovery) pause.parameters = {{"until-read", "true"}};
  begin->on = {.event = trigger_event::applied,
               .match = pause.id,
               .delay = writes_drain + draft.elections(tuning::longest_moment)};
  pauses.push_back(std::move(pause));
  draft.steps.insert(begin, pauses.begin(), pauses.end());
  return steps;
}

void open_window(Draft& draft, const std::string& begin, const std::string& strike, Nanos time) {
  FaultRecord& mark = *std::ranges::find(draft.steps, begin, &FaultRecord::id);
  mark.parameters.emplace_back("window", "true");
  mark.until = {.event = trigger_event::applied, .match = strike};
  (mark.on.event.empty() ? mark.planned_heal : mark.lasts) =
      std::chrono::ceil<std::chrono::milliseconds>(time * 3 / 2) +
      draft.elections(tuning::late_moment);
}

std::string add_strike(Draft& draft, const OperationSteps& operation, const SweepMoment& moment,
                       const Strike& strike) {
  const std::string subject = "hit:" + draft.steps.front().id;
  const bool is_first_start = operation.begin == operation.step;
  const FaultEffects effects = effects_of_strike(strike);
  FaultRecord fault = draft.deal(strike.fault, effects.stops_nodes ? "storm" : "clients");
  fault.target = strike.target == subject_node ? subject : strike.target;
  allow_other_faults(fault);
  if (strike.is_once) fault.parameters = {{std::string(uses_of(fault).no_retry_flag), "true"}};
  const bool is_instant = (effects.restarts_servers && draft.rng.chance(0.75)) || effects.floods;
  if (fault.lasts == never)
    fault.lasts = is_instant ? draft.between(tuning::shortest_fault, tuning::longest_moment)
                             : draft.between(0.5, tuning::longest_fault);
  if (is_first_start) {
    std::vector<std::string> nodes = moment.nodes;
    std::erase_if(nodes,
                  [&](const std::string& it) { return !contains(draft.available.nodes, it); });
    fault.on = {moment.event, moment.match, nodes.empty() ? "" : draft.rng.pick(nodes)};
  } else if (moment.has_node()) {
    fault.on = {moment.event, moment.match, (moment.is_at_subject ? "" : "not-") + subject,
                operation.begin};
    open_window(draft, operation.begin, fault.id, moment.time);
  } else {
    fault.on = {moment.event,
                moment.event == trigger_event::applied ? operation.begin : operation.step};
    fault.on.delay = draft.moment();
  }
  // The cluster stays idle until the strike is over.
  for (FaultRecord& step : draft.steps)
    if (const FaultEffects pause = effects_of(step); pause.pauses_writes || pause.pauses_clients) {
      step.until = {.event = trigger_event::healed,
                    .match = fault.id,
                    .delay = pause.pauses_writes ? draft.election / 2 : Nanos{0}};
      step.lasts += std::chrono::ceil<std::chrono::milliseconds>(moment.time) + fault.lasts;
    }
  return draft.add(std::move(fault), longest_step);
}

}  // namespace clew::rounds
