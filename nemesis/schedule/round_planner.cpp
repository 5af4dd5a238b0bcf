#include "nemesis/schedule/round_planner.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "harness/fault_effects.h"
#include "nemesis/schedule/rounds.h"
#include "nemesis/schedule/scenarios.h"
#include "nemesis/schedule/snapshot_absence.h"

namespace clew {
namespace {

constexpr int most_tries = 3;  // In a row, before a scenario has to wait for its turn again.
constexpr std::uint64_t often = 4;
constexpr int absence_step = 3, longest_absence = 6;
constexpr Nanos usual_round = std::chrono::milliseconds(1200);
// Shorter times are about a round trip or a restart, longer ones about the election timeout.
constexpr Nanos shortest_scaled = std::chrono::milliseconds(200);
// For a situation that cannot be observed: it follows a heal after about this long.
constexpr Nanos blind_delay = std::chrono::milliseconds(100);
constexpr std::chrono::duration<double, std::milli> tight_election{200};
constexpr Nanos notable_stall = std::chrono::milliseconds(500);
constexpr Nanos quickest_slow_start = std::chrono::milliseconds(900);

// The urgency of a round is one of these, plus up to 1 from the seed. Repeats stay below 1.
struct Urgency {
  static constexpr double after_stall = 30;
  static constexpr double needs_idle_log = 21;  // Before leases expire, which appends entries.
  static constexpr double needs_overtime = 20;
  static constexpr double quick = 13;
  static constexpr double essential = 12;
  static constexpr double early_retry = 10.4;  // These three mix.
  static constexpr double steered = 10.2;
  static constexpr double unplayed = 10;
  static constexpr double second_try = 9;
  static constexpr double overlapping = 8;
  static constexpr double can_wait = 5;
};

// Weighted sampling: a scenario of half the length is twice as likely to come next.
double favouring_short(const ScenarioProfile& profile, double noise) {
  constexpr double usual_length = 4;
  return std::pow(noise, (1 + profile.cost + profile.restarts) / usual_length);
}

Nanos multiplied(Nanos time, double factor) {
  return std::chrono::round<std::chrono::milliseconds>(time * factor);
}

}  // namespace

void scale_times(FaultRecord& fault, Nanos start, double factor) {
  const auto scaled = [factor](Nanos time) {
    return time == never || time < shortest_scaled ? time : multiplied(time, factor);
  };
  for (Nanos* time : {&fault.planned, &fault.planned_heal, &fault.latest})
    if (*time != never) *time = start + scaled(*time - start);
  for (Nanos* time : {&fault.lasts, &fault.on.delay, &fault.until.delay}) *time = scaled(*time);
}

RoundPlanner::RoundPlanner(Setting setting)
    : setting_(std::move(setting)), rng_(Rng::stream(setting_.seed, "round planner")) {
  for (const std::string& name : setting_.scenarios)
    candidates_.push_back({.name = name,
                           .traits = scenario_traits(name),
                           .profile = scenario_profile(name),
                           .first = may_take_longer(name) && scenario_traits(name).aims.empty()});
  std::erase_if(setting_.schedule, [](const auto& fault) { return !round_of(fault).empty(); });
  if (!setting_.schedule.empty()) candidates_.emplace_back();
}

bool RoundPlanner::lacks_an_aim(const Candidate& candidate) const {
  return std::any_of(candidate.traits.aims.begin(), candidate.traits.aims.end(),
                     [&](const std::string& aim) {
                       return setting_.is_observable(aim) && setting_.times_reached(aim) == 0;
                     });
}

double RoundPlanner::urgency_of_first_play(const Candidate& candidate, double noise) {
  const ScenarioTraits& traits = candidate.traits;
  const auto is_frequent = [&](const std::string& aim) {
    return setting_.times_reached(aim) >= often;
  };
  const bool can_wait =
      candidate.name.empty() || (!traits.aims.empty() && traits.replaces.empty() &&
                                 std::ranges::all_of(traits.aims, is_frequent));
  if (traits.overlaps || traits.costly) return Urgency::overlapping + noise;
  if (setting_.time_scale > 1 && !can_wait) return urgency_if_slow(candidate, noise);
  if (traits.quick) return Urgency::quick + noise;
  if (traits.essential) return Urgency::essential + noise;
  if (candidate.profile.awaits_all_nodes) return Urgency::needs_idle_log + noise;
  if (candidate.first) return Urgency::needs_overtime + noise;
  if (can_wait) return Urgency::can_wait + noise;
  return (!traits.aims.empty() || traits.steered ? Urgency::steered : Urgency::unplayed) +
         favouring_short(candidate.profile, noise);
}

double RoundPlanner::urgency(const Candidate& candidate) {
  const double noise = rng_.unit();
  const bool is_slow = setting_.time_scale > 1;
  if (candidate.profile.awaits_all_nodes && setting_.has_silent_node && setting_.has_silent_node())
    return noise - candidate.plays;
  if (candidate.plays == 0) return urgency_of_first_play(candidate, noise);
  if (candidate.stalled && candidate.plays == 1) return Urgency::after_stall;
  // Whether it won its race cannot be seen, so a second try is worth more than an overlapping one.
  if (candidate.plays == 1 && candidate.traits.repeat_first && !is_slow)
    return (candidate.traits.essential ? Urgency::early_retry : Urgency::second_try) + noise;
  // With all steps it came close.
  if (candidate.misses == 1 && !is_slow && lacks_an_aim(candidate))
    return (candidate.completed == 0 ? Urgency::early_retry : Urgency::second_try) +
           favouring_short(candidate.profile, noise);
  if (candidate.misses > 0 && candidate.misses < most_tries) return Urgency::can_wait + noise;
  const double weight = candidate.traits.repeat_first || candidate.name.empty() ? 2 : 1;
  return noise / 2 - candidate.plays / weight;
}

// A slow system has time for few rounds. The areas share it, and each begins with what is cheap.
double RoundPlanner::urgency_if_slow(const Candidate& candidate, double noise) {
  const ScenarioProfile& profile = candidate.profile;
  const double share = profile.area == ScenarioProfile::Area::membership ? 0.5 : 1;
  const double seconds = std::chrono::duration<double>(time_spent_[profile.area]).count() / share;
  const bool is_preferred =
      candidate.traits.quick || candidate.traits.essential || lacks_an_aim(candidate);
  const double cost = profile.cost + noise - (is_preferred ? 1 : 0);
  return Urgency::unplayed + 1 / (2 + seconds + cost / 100);
}

// A scenario without an election is short on a slow system too.
Nanos RoundPlanner::time_needed(const Candidate& candidate) const {
  const bool is_short = !candidate.name.empty() && candidate.profile.cost < 1;
  return multiplied(usual_round, is_short ? 1 : setting_.time_scale);
}

std::vector<FaultRecord> RoundPlanner::next(Nanos start, Nanos end) {
  if (current_start_ != never)
    time_spent_[candidates_[current_].profile.area] += start - current_start_;
  double most = 0;
  std::optional<std::size_t> best;
  for (std::size_t i = 0; i < candidates_.size(); ++i) {
    if (candidates_[i].name.empty() && schedule_used_ == setting_.schedule.size()) continue;
    if (start + time_needed(candidates_[i]) > end) continue;
    const double mine = urgency(candidates_[i]);
    if (!best || mine > most) best = i, most = mine;
  }
  if (!best) return {};
  current_ = *best;
  current_start_ = start;
  Candidate& chosen = candidates_[current_];
  ++chosen.plays;
  std::vector<FaultRecord> faults =
      chosen.name.empty() ? ordinary_faults(start) : scenario(chosen, start);
  const double scale =
      std::max(setting_.time_scale, chosen.traits.tight ? setting_.election / tight_election : 0);
  for (FaultRecord& fault : faults) scale_times(fault, start, scale);
  return faults;
}

std::vector<FaultRecord> RoundPlanner::scenario(const Candidate& candidate, Nanos start) {
  const std::string round = candidate.name + "#" + std::to_string(candidate.plays);
  std::vector<FaultRecord> faults = scenario_at(candidate.name, round, start);
  vary(faults, candidate);
  if (candidate.traits.needs_snapshot && setting_.restart_shortens_log)
    restart_leader_in_absence(faults, round);
  else if (candidate.traits.needs_snapshot)
    lengthen_absence(faults, absence_);
  // On a timer it would as often strike after the installation, in place of the step for that.
  if (!setting_.is_observable("snapshot-transfer"))
    std::erase_if(faults, [](const auto& fault) { return fault.on.match == "snapshot-transfer"; });
  for (FaultRecord& fault : faults)
    if (fault.on.event == "reached" && !setting_.is_observable(fault.on.match) &&
        (fault.on.match != "snapshot-taken" || candidate.plays > 1))  // The disk may show that.
      fault.on = {.event = "healed", .match = fault.on.after, .delay = blind_delay};
  // The rest of the round is not worth the seconds that a slow start takes.
  const Nanos limit = std::max(quickest_slow_start, 4 * setting_.restart);
  for (FaultRecord& step : faults)
    if (setting_.restart > Nanos{0} &&
        ((&step == &faults.back() && step.fault == "elect") || has_flag(step, "sole-candidate")))
      step.parameters.emplace_back("responds-within",
                                   std::to_string(limit / std::chrono::milliseconds(1)) + "ms");
  if (candidate.traits.aims.empty() && !candidate.traits.steered)
    maybe_slow_down(faults, round, start, rng_);
  return faults;
}

// The first run of a scenario is as it is written, but for the moment of a crash.
void RoundPlanner::vary(std::vector<FaultRecord>& faults, const Candidate& candidate) {
  const bool again = candidate.completed > 0;
  for (FaultRecord& fault : faults) {
    if (!candidate.traits.aims.empty()) {  // Short delays most often: most steps take little time.
      if (fault.on.delay < shortest_scaled && !effects_of(fault).clients_only)
        fault.on.delay = multiplied(fault.on.delay, 2 * std::pow(rng_.unit(), 2));
    } else if (again) {
      fault.on.delay = multiplied(fault.on.delay, 0.5 + rng_.unit());
    }
    // Which fsync is the critical one differs from system to system. A kill keeps what was
    // written, so it tries the last one first.
    if (fault.on.event == "fsync" && fault.on.count > 1 &&
        (again || effects_of(fault).loses_unsynced_writes))
      fault.on.count = static_cast<int>(rng_.between(1, fault.on.count));
    if (again && fault.fault == "kill" && rng_.chance(0.5)) fault.fault = "power-loss";
    // On one node only: the others go on if it cannot repair its files.
    if (setting_.tears_writes && (!candidate.traits.aims.empty() || candidate.traits.steered) &&
        fault.fault == "power-loss" && fault.target != "all" && rng_.chance(0.75))
      fault.parameters = {{"kept", "0.5"}};
  }
  FaultRecord& first = faults.front();
  const std::size_t with_one_more_spare = candidate.traits.needs_two_spare_nodes ? 7 : 5;
  if (!again || setting_.nodes < with_one_more_spare || !effects_of(first).only_cuts_links ||
      rng_.chance(0.5))
    return;
  if (first.target == "leader" || first.target == "follower<->others")
    first.target = first.target.substr(0, first.target.find('<')) + "+follower<->others";
}

// Those that overlap in the open-loop schedule.
std::vector<FaultRecord> RoundPlanner::ordinary_faults(Nanos start) {
  std::vector<FaultRecord> faults;
  const Nanos shift = start - setting_.schedule[schedule_used_].planned;
  Nanos over = start;
  while (schedule_used_ < setting_.schedule.size() &&
         setting_.schedule[schedule_used_].planned + shift <= over) {
    FaultRecord& fault = faults.emplace_back(setting_.schedule[schedule_used_++]);
    fault.planned += shift;
    fault.planned_heal += shift;
    over = std::max(over, fault.planned_heal);
  }
  return faults;
}

void RoundPlanner::learn(const std::vector<FaultRecord>& records) {
  Candidate& played = candidates_[current_];
  const bool complete = std::all_of(records.begin(), records.end(),
                                    [](const FaultRecord& step) { return step.applied != never; });
  // A write of the server's own, as in its first seconds, may have cured an idle node.
  played.stalled = std::ranges::any_of(records, [&](const FaultRecord& step) {
    return effects_of(step).pauses_writes && step.healing != never &&
           step.healing - multiplied(notable_stall, setting_.time_scale) > step.planned_heal;
  });
  played.completed += complete ? 1 : 0;
  played.misses = complete && !lacks_an_aim(played) ? 0 : played.misses + 1;
  if (!played.traits.needs_snapshot || !setting_.is_observable("snapshot-installed")) return;
  // A step that waited for the installation in vain: the leader still had the entries.
  if (std::any_of(records.begin(), records.end(), [](const FaultRecord& step) {
        return step.on.match == "snapshot-installed" && step.due == never;
      }))
    absence_ = std::min(absence_ * absence_step, longest_absence);
}

std::vector<std::string> RoundPlanner::unplayed() const {
  std::vector<std::string> names;
  for (const Candidate& each : candidates_)
    if (each.plays == 0 && !each.name.empty()) names.push_back(each.name);
  return names;
}

std::vector<std::string> RoundPlanner::never_completed() const {
  std::vector<std::string> names;
  for (const Candidate& each : candidates_)
    if (each.plays > 0 && each.completed == 0 && !each.name.empty()) names.push_back(each.name);
  return names;
}

}  // namespace clew
