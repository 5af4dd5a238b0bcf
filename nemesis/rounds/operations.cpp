#include "nemesis/rounds/operations.h"

#include <algorithm>
#include <utility>

#include "harness/fault_effects.h"
#include "harness/roles.h"
#include "harness/util/nearest.h"
#include "nemesis/rounds/tuning.h"

namespace clew::rounds {
namespace {

Trigger once_applied(const std::string& id) {
  return {.event = trigger_event::applied, .match = id};
}
Trigger once_healed(const std::string& id) { return {.event = trigger_event::healed, .match = id}; }

std::string add_step(Draft& draft, FaultRecord step, const std::string& target, const Trigger& on) {
  step.id = draft.next_id(step.fault);
  step.target = target;
  step.planned_heal = never;
  step.on = on;
  return draft.add(std::move(step), longest_step);
}

// One fault at the subject, for so many elections at most.
auto single_step(const FaultRecord& step, double elections) {
  return [=](Draft& draft, const std::string& subject, const Trigger& start) {
    const std::string begin = draft.add_mark("hit:" + subject, start, longest_step);
    FaultRecord timed = step;
    timed.lasts = draft.elections(elections);
    const std::string id = add_step(draft, timed, "hit:" + subject, once_applied(begin));
    return OperationSteps{begin, id, timed.lasts + draft.election};
  };
}

// Its moments count from its return, which `absence` ends with the step `begin`.
OperationSteps return_at(Draft& draft, const std::string& subject, std::size_t absence,
                         const Trigger& on, Nanos length) {
  const std::string begin = draft.add_mark("hit:" + subject, on, longest_step);
  draft.steps[absence].until = once_applied(begin);
  return {begin, draft.steps[absence].id, length};
}

FaultRecord absence(const AvailableFaults& available) {
  if (available.has("partition")) return {.fault = "partition", .parameters = {{"reset", "true"}}};
  return {.fault = available.deposing.front().fault};
}

OperationSteps add_catch_up(Draft& draft, const std::string& subject, const Trigger& start) {
  FaultRecord away = absence(draft.available);
  away.lasts = longest_step;
  Trigger later = once_applied(add_step(draft, away, "hit:" + subject, start));
  later.delay = draft.elections(tuning::longest_fault);
  return return_at(draft, subject, draft.steps.size() - 1, later, later.delay + draft.election);
}

FaultRecord flood_until_snapshots(const std::string& nodes, int count) {
  return {.fault = "flood",
          .until = {.event = trigger_event::reached,
                    .match = "snapshot-taken",
                    .node = nodes,
                    .count = count},
          .lasts = std::chrono::seconds(1)};
}

OperationSteps add_snapshot(Draft& draft, const std::string& subject, const Trigger& start) {
  const std::string begin = draft.add_mark("hit:" + subject, start, longest_step);
  return {begin,
          add_step(draft, flood_until_snapshots("hit:" + subject, 1), "all", once_applied(begin)),
          draft.election};
}

// What is sent to a node that is only cut off may just arrive late, so it is mostly killed.
OperationSteps add_installation(Draft& draft, const std::string& subject, const Trigger& start) {
  constexpr int snapshots_of_each = 3;
  const AvailableFaults& available = draft.available;
  const std::string others = "not-hit:" + subject;
  FaultRecord away = available.has("kill") ? FaultRecord{.fault = "kill"} : absence(available);
  away.lasts = longest_step;
  const std::size_t place = draft.steps.size();
  std::string last = add_step(draft, away, "hit:" + subject, start);
  const int count = snapshots_of_each * (static_cast<int>(available.nodes.size()) - 1);
  last = add_step(draft, flood_until_snapshots(others, count), others, once_applied(last));
  if (available.may_aim("compact"))
    last = add_step(draft, {.fault = "compact", .lasts = draft.elections(tuning::shortest_fault)},
                    others, once_healed(last));
  Trigger ready = once_healed(last);
  if (available.restart_shortens_log && !available.crashing.empty())
    ready = {.event = trigger_event::ack,
             .match = "change",
             .after = draft.add_crash(others, ready, longest_step)};
  if (ready.event == trigger_event::ack)
    draft.steps[place].lasts = draft.elections(2 * tuning::longest_round);
  return return_at(draft, subject, place, ready, 2 * draft.election);
}

OperationSteps add_election(Draft& draft, const std::string& subject, const Trigger& start) {
  FaultRecord fall = absence(draft.available);
  fall.parameters.clear();
  fall.until = {.event = trigger_event::leader,
                .match = "any",
                .node = "not-hit:" + subject,
                .delay = draft.elections(tuning::longest_moment)};
  OperationSteps steps = single_step(fall, tuning::longest_round)(draft, subject, start);
  steps.length = 2 * draft.election;
  return steps;
}

}  // namespace

std::vector<Operation> routine_operations(const AvailableFaults& available) {
  constexpr double instant = tuning::shortest_fault;
  const bool has_followers = available.has_leader && available.nodes.size() > 1;
  std::vector<Operation> all;
  const auto add = [&](bool is_possible, Operation operation) {
    if (!has_followers && operation.subject == "follower") operation.subject = "one";
    const std::vector<std::string> basic{
        "restart", "election", "transfer", available.may_aim("compact") ? "compaction" : "snapshot",
        available.replacing.empty() ? "" : "membership-" + available.replacing.front().kind};
    operation.is_basic = contains(basic, operation.name);
    if (is_possible) all.push_back(std::move(operation));
  };
  const bool restarts = !available.crashing.empty(), deposes = !available.deposing.empty();
  const auto restart = single_step({.fault = restarts ? available.crashing[0].fault : ""}, instant);

  add(available.keeps_writes, {first_start_round, "the cluster forms", "all"});
  add(restarts, {"restart", "a node crashes and recovers", "follower", 1, false, restart});
  add(restarts && has_followers,
      {"leader-restart", "the leader crashes and recovers", "leader", 1, false, restart});
  for (const NodeRole& role : available.roles)
    add(restarts && &role != leading_role(available.roles) && !role.is_sidecar,
        {"restart-" + role.name, "a node of the role " + role.name + " crashes and recovers",
         "one@" + role.name, 1, false, restart});
  add(available.may_aim("shutdown"),
      {"shutdown", "a node stops cleanly and starts again", has_followers ? "leader" : "one", 1,
       false, single_step({.fault = "shutdown"}, instant)});
  add(deposes, {"election", "the others replace a leader that is cut off", "leader", 0, false,
                add_election});
  add(available.may_transfer(),
      {"transfer", "the leader hands over to a follower", "follower", 0, false,
       single_step(
           {.fault = "membership", .kind = "transfer", .parameters = {{"may-fail", "true"}}},
           instant)});
  add(deposes, {"catch-up", "a follower returns and gets the entries that it missed", "follower", 0,
                false, add_catch_up});
  add(available.may_force_snapshots(),
      {"snapshot", "the log grows until a node takes a snapshot", "one", 0, false, add_snapshot});
  add(available.may_force_snapshots() && deposes,
      {"installation", "a follower returns and gets the leader's snapshot", "follower", 1, false,
       add_installation});
  add(available.may_aim("compact"), {"compaction", "old revisions are compacted", "one", 0, false,
                                     single_step({.fault = "compact"}, instant)});
  add(available.may_aim("defragment"), {"defragmentation", "a node rewrites its database", "one", 0,
                                        false, single_step({.fault = "defragment"}, instant)});
  for (const FaultSpec& change : available.replacing)
    add(true, {"membership-" + change.kind,
               change.kind == "learner"   ? "a member is replaced by a learner, which is promoted"
               : change.kind == "replace" ? "a member is replaced at once"
                                          : "a member is removed, and then added without data",
               change.kind == "remove" ? "one" : "follower", 1, true,
               single_step({.fault = change.fault, .kind = change.kind}, tuning::longest_moment)});
  add(available.may_aim("wipe") && available.nodes.size() > 2,
      {"wipe", "a dead member is replaced", "follower", 1, true,
       single_step({.fault = "wipe"}, instant)});
  return all;
}

}  // namespace clew::rounds
