#include "nemesis/planner/required_rounds.h"

#include <algorithm>

#include "harness/fault_effects.h"
#include "nemesis/planner/tuning.h"

namespace clew {
namespace {

using Round = RequiredRounds::Round;

bool is_left_open(const std::string& fault, const std::vector<FaultSpec>& asked) {
  return std::ranges::any_of(asked, [&](const FaultSpec& it) {
    return it.fault == fault && it.target.empty() && (it.kind.empty() || it.kind == "jump");
  });
}

std::string numbered_round(const char* scenario, int number) {
  return scenario + ("#" + std::to_string(number));
}

FaultRecord clock_jump(const std::string& round, bool is_ahead, const std::string& target) {
  return {.id = round + (is_ahead ? "/ahead" : "/behind"),
          .fault = "clock",
          .kind = "jump",
          .target = target,
          .parameters = {{"by", (is_ahead ? "" : "-") + std::string(planning::clock_jump)}}};
}

// `step` begins and ends with `first`.
FaultRecord beside(const FaultRecord& first, FaultRecord step) {
  step.on = {.event = trigger_event::applied, .match = first.id};
  step.until = {.event = trigger_event::healed, .match = first.id};
  step.planned_heal = never;
  step.lasts = step.latest = first.planned_heal;
  return step;
}

// Writes count only once the other nodes have had the time to notice, and each has served.
Round clock_round(const RequiredRounds& setting, int number, bool is_ahead,
                  const std::string& target) {
  const std::string round = numbered_round(clocks_scenario, number), noticed = round + "/noticed";
  FaultRecord jump = clock_jump(round, is_ahead, target);
  jump.planned_heal = setting.longest_outage + planning::liveness_margin;
  jump.until = {
      .event = trigger_event::ack, .match = "change", .after = noticed, .count = setting.writes};
  const Nanos delay = std::chrono::floor<std::chrono::milliseconds>(std::clamp<Nanos>(
      setting.election / 3, planning::shortest_clock_notice, planning::longest_clock_notice));
  return {jump,
          {.id = noticed,
           .fault = "mark",
           .target = "all",
           .planned_heal = never,
           .on = {.event = trigger_event::applied, .match = jump.id, .delay = delay},
           .lasts = std::chrono::milliseconds(1),
           .latest = jump.planned_heal,
           .looks_first = true}};
}

// A lease on the wall clock outlasts the election if that clock goes back after the last renewal.
Round lease_round(const RequiredRounds& setting, int number, const std::string& target) {
  const std::string round = numbered_round(lease_scenario, number);
  FaultRecord cut = setting.failover_step(round + "/cut", "partition", target);
  cut.until.delay = planning::stale_read_time;
  return {cut, beside(cut, clock_jump(round, false, "hit:" + cut.id))};
}

}  // namespace

bool RequiredRounds::tests_failover(const std::string& fault) const {
  return !targets.empty() && is_left_open(fault, asked);
}

FaultRecord RequiredRounds::failover_step(const std::string& id, const std::string& fault,
                                          const std::string& target) const {
  return {.id = id,
          .fault = fault,
          .target = target,
          .planned_heal = longest_outage + planning::liveness_margin,
          .until = {.event = trigger_event::ack,
                    .match = "change",
                    .node = "not-hit:" + id,
                    .count = writes}};
}

std::vector<Round> RequiredRounds::all() const {
  std::vector<Round> rounds;
  // A leader that never changes is hit when its turn comes. The pause is first: it needs no
  // restart, and closes no connection that would tell the others.
  int failovers = 0, leases = 0;
  const auto add_failovers = [&](const std::string& fault,
                                 const std::vector<std::string>& victims) {
    for (const std::string& target : victims)
      if (tests_failover(fault))
        rounds.push_back({failover_step(
            numbered_round(failover_scenario, ++failovers) + "/" + fault, fault, target)});
  };
  for (const char* fault : {"pause", "partition", "kill"}) add_failovers(fault, targets);
  for (const char* fault : {"partition", "kill"}) add_failovers(fault, group_leaders);
  // Only now, since a clock jump may leave timers stuck and so spoil a later failover.
  const bool skews_clocks = is_left_open("clock", asked);
  if (skews_clocks) {
    Round& first = rounds.emplace_back(clock_round(*this, 1, false, has_leader ? "leader" : "all"));
    if (const FaultRecord behind = first.front(); has_leader && !targets.empty())
      first.push_back(beside(behind, clock_jump(round_of(behind), true, "not-hit:" + behind.id)));
    rounds.push_back(clock_round(*this, 2, true, has_leader ? "leader" : "one"));
  }
  for (const std::string& target : targets)
    if (skews_clocks && tests_failover("partition"))
      rounds.push_back(lease_round(*this, ++leases, target));
  return rounds;
}

bool is_worth_overtime(const Round& round) {
  const FaultRecord& first = round.front();
  const std::string scenario = step_of(first).scenario;
  return scenario == clocks_scenario || effects_of(first).upgrades ||
         (awaits_failover(first) && first.target == "leader" && scenario != lease_scenario);
}

}  // namespace clew
