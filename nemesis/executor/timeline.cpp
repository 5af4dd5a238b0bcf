#include "nemesis/executor/timeline.h"

#include <algorithm>
#include <map>
#include <utility>

#include "harness/fault_state/round_step.h"
#include "harness/util/priority.h"

namespace clew {

constexpr Nanos tolerated_delay = std::chrono::seconds(3);  // A minute has so much to spare.

TimelinePacer::TimelinePacer(FaultExecutor& faults, const std::vector<FaultRecord>& schedule)
    : faults_(faults) {
  faults.events().expect_round(schedule, faults.add(schedule));
  for (const FaultRecord& fault : schedule) {
    in_rounds_ = in_rounds_ || !round_of(fault).empty();
    if (fault.latest != never) end_ = std::max(end_, fault.latest);
    if (fault.planned_heal != never) end_ = std::max(end_, fault.planned_heal);
  }
  deal_into_lanes(schedule);
}

// An entry goes behind those of its class that are over before it begins, as far
// as the plan can tell.
void TimelinePacer::deal_into_lanes(const std::vector<FaultRecord>& schedule) {
  std::multimap<std::string, std::size_t> of_class;
  for (std::size_t i = 0; i < schedule.size(); ++i) {
    const FaultRecord& fault = schedule[i];
    auto [it, end] = of_class.equal_range(fault.fault);
    while (it != end && lanes_[it->second].free_at > fault.planned) ++it;
    const bool waits = !fault.on.event.empty();
    if (waits || it == end) {
      if (!waits) of_class.emplace(fault.fault, lanes_.size());
      lanes_.push_back({.records = {i}, .free_at = fault.planned_heal});
    } else {
      lanes_[it->second].records.push_back(i);
      lanes_[it->second].free_at = fault.planned_heal;
    }
  }
}

void TimelinePacer::start() {
  for (const Lane& lane : lanes_) threads_.emplace_back([this, &lane] { play(lane); });
}

void TimelinePacer::stop() {
  stopping_.request_stop();
  threads_.clear();
}

void TimelinePacer::play(const Lane& lane) {
  raise_thread_priority();  // A fault that waits for an event races with what follows it.
  const std::stop_callback frozen(faults_.frozen(), [this] { stopping_.request_stop(); });
  for (const std::size_t index : lane.records) {
    const FaultRecord plan = faults_.record(index);
    if (!await_turn(index, plan)) return;
    // A round that has begun goes on to its end.
    if (late_.load() > Nanos{0} && plan.on.event.empty() && faults_.record(index).due > end_)
      faults_.leave_out(index, "the rounds before it had taken all the time");
    else
      faults_.execute(index, stop_, [&] { return next_of_class(plan); });
  }
}

bool TimelinePacer::await_turn(std::size_t index, const FaultRecord& plan) {
  const std::string round = round_of(plan);
  if (!plan.on.event.empty())
    return faults_.await_event(
        index, late_, stop_, [&] { return !round.empty() && plan.planned < latest_round_.load(); });
  if (effects_of(plan).upgrades) {  // If it were postponed, a node might get none.
    faults_.make_due(index, {});
    return faults_.sleep_until(plan.planned, stop_);
  }
  const auto due = [&] { return plan.planned + late_.load(); };  // Other lanes change it.
  do {
    if (!faults_.sleep_until(std::min(due(), plan.planned + tolerated_delay), stop_)) return false;
    while (faults_.now() < due()) {
      if (round.ends_with("#1")) catch_up(plan);
      if (!faults_.sleep_until(std::min(faults_.now() + look_every, due()), stop_)) return false;
    }
    while (postpones_()) {
      if (!faults_.sleep_until(faults_.now() + look_every, stop_)) return false;
      const std::lock_guard lock(recovering_);
      if (faults_.now() >= due()) late_ = faults_.now() - plan.planned;
    }
    if (in_rounds_) {
      await_calm(plan);
    } else if (hold_back_) {
      // It becomes due under the lock, so that the next fault waits for this one too.
      const std::lock_guard lock(recovering_);
      if (faults_.now() < due()) continue;
      hold_back_(stop_);
      if (stop_.stop_requested()) return false;
      faults_.make_due(index, late_ = faults_.now() - plan.planned);
      return true;
    }
  } while (faults_.now() < due() || (hold_back_ && !in_rounds_));
  if (!round.empty()) latest_round_ = plan.planned;
  faults_.make_due(index, late_);
  return !stop_.stop_requested();
}

// A run that is seconds behind skips the pause before a scenario's first round, so that each gets
// one. Repeats keep their pause, which shows the damage of the round before.
void TimelinePacer::catch_up(const FaultRecord& plan) {
  const std::lock_guard lock(recovering_);
  const auto is_pending = [&](const FaultRecord& other) {
    return other.planned < plan.planned && other.healed == never && other.error.empty();
  };
  if (faults_.inspect([&](const auto& all) { return std::ranges::none_of(all, is_pending); }) &&
      calm_.holds(round_of(plan)))
    late_ = std::min(late_.load(), std::max(faults_.now() - plan.planned, tolerated_delay));
}

void TimelinePacer::await_calm(const FaultRecord& plan) {
  const std::lock_guard lock(recovering_);
  if (faults_.now() < plan.planned + late_.load() || plan.planned <= waited_for_) return;
  waited_for_ = plan.planned;
  // At each look, so that faults which wait for an event give up later.
  calm_.await(round_of(plan), Calm::usual_quiet, stop_,
              [&] { late_ = faults_.now() - plan.planned; });
  if (!hold_back_ || round_of(plan) == std::exchange(held_round_, round_of(plan))) return;
  hold_back_(stop_);
  late_ = std::max(late_.load(), faults_.now() - plan.planned);
}

Nanos TimelinePacer::next_of_class(const FaultRecord& plan) const {
  return faults_.inspect([&](const auto& all) {
    Nanos next = never;
    for (const FaultRecord& other : all)
      if (plan.on.event.empty() && other.on.event.empty() && other.fault == plan.fault &&
          other.planned > plan.planned)
        next = std::min(next, other.planned + late_.load());
    return next;
  });
}

}  // namespace clew
