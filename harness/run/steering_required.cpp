// The rounds that test failover and wall clocks. The load goes on until they are decided.

#include <algorithm>
#include <cmath>

#include "harness/fault_effects.h"
#include "harness/run/fault_limits.h"
#include "harness/run/recovery.h"
#include "harness/run/steering.h"
#include "nemesis/schedule/named_rounds.h"

namespace clew {

RequiredRounds Steering::required_rounds() const {
  std::vector<std::string> nodes;
  for (const Node& node : cluster_.nodes()) nodes.push_back(node.name);
  std::vector<FaultSpec> asked = parse_nemesis(spec_.nemesis, nodes);
  if (spec_.names_scenarios) asked.clear();
  if (!cluster_.why_not(Need::bend_clocks).empty())
    std::erase_if(asked, [](const FaultSpec& it) { return it.fault == "clock"; });
  // About as many as a second brings, if that is fewer than usual.
  const double rate = feedback_.load.rate();
  constexpr double requests_per_write = 3, most_writes = planning::writes_of_successor;
  const double writes = rate > 0 ? std::ceil(rate / requests_per_write) : most_writes;
  return {
      .asked = std::move(asked),
      .targets = failover_targets(system_, nodes, spec_.concurrency),
      .group_leaders = group_leaders(system_, nodes),
      .has_leader = dynamic_cast<HasPrimary*>(&system_) != nullptr,
      .longest_outage = std::chrono::ceil<std::chrono::seconds>(feedback_.service.longest_outage()),
      .election = feedback_.load.calibration().value_or(Calibration{}).election,
      .writes = static_cast<int>(std::min(writes, most_writes))};
}

// The calibration's kill of the leader stands for that of a round.
std::vector<RequiredRounds::Round> Steering::unplayed_required_rounds() const {
  std::vector<RequiredRounds::Round> rounds = required_rounds().all();
  const std::vector<FaultRecord> played = faults_.records();
  std::erase_if(rounds, [&](const RequiredRounds::Round& round) {
    const FaultRecord& wanted = round.front();
    return std::ranges::any_of(played, [&](const FaultRecord& it) {
      return it.id == wanted.id ||
             (step_of(wanted).scenario == failover_scenario && it.verified && awaits_failover(it) &&
              it.fault == wanted.fault && it.target == wanted.target);
    });
  });
  return rounds;
}

// False after a stop or a freeze.
bool Steering::play_required_rounds(bool may_restart, const std::stop_token& stop) {
  for (RequiredRounds::Round& round : unplayed_required_rounds()) {
    if (gives_up_required_rounds()) break;
    if (!may_restart && effects_of(round.front()).restarts_servers) break;
    if (run_.now() > spec_.time_limit * (is_worth_overtime(round) ? 2 : planning::essential_share))
      continue;
    await_all_nodes(round, stop);
    if (stop.stop_requested()) return false;
    move_round(round, next_millisecond());
    const std::vector<FaultRecord> played = play(std::move(round), stop);
    hold_load_for_required_rounds();
    if (stop.stop_requested() || !recover_from(played, stop)) return false;
  }
  return true;
}

void Steering::hold_load_for_required_rounds() {
  hold_load_if(!upgrades_.is_done() ||
               std::ranges::any_of(unplayed_required_rounds(), is_worth_overtime));
}

// At most twice as long, so that the run still ends.
void Steering::hold_load_if(bool needs_time) {
  hold_load_until(needs_time && !gives_up_required_rounds() ? 2 * spec_.time_limit : Nanos{0});
}

void Steering::hold_load_until(Nanos time) {
  if (load_held_until_.exchange(time) > time && run_.now() >= spec_.time_limit) has_overrun_ = true;
}

// Until the last victim is back, the next one may be a loss that no system can bear.
void Steering::await_all_nodes(const std::vector<FaultRecord>& round, const std::stop_token& stop) {
  if (std::ranges::any_of(round, awaits_failover))
    await_failing_nodes(run_, feedback_.service, stop);
}

void Steering::see_outcome(const std::vector<FaultRecord>& round) {
  has_missed_writes_ |= std::ranges::any_of(round, [&](const FaultRecord& step) {
    return awaits_writes(step) && step.applied != never && step.healing != never &&
           step.healing >= step.planned_heal &&
           feedback_.service.had_outage_between(step.applied, step.healing);
  });
  if (spec_.fail_fast && gives_up_required_rounds()) ends_load_ = true;
}

}  // namespace clew
