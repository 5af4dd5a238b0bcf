#include "nemesis/executor/round_player.h"

#include <algorithm>
#include <map>
#include <utility>

#include "harness/fault_effects.h"
#include "harness/fault_state/round_step.h"
#include "harness/util/polling.h"
#include "harness/util/priority.h"

namespace clew {
namespace {

// Whether the step of `round` that would start or end this one has failed, or its window is over.
bool waits_in_vain(const FaultRecord& step, const std::vector<FaultRecord>& round) {
  return std::ranges::any_of(round, [&](const FaultRecord& other) {
    if (other.id == step.on.after && other.healed != never && step.due == never &&
        has_flag(other, "window"))
      return true;
    if (other.error.empty()) return false;
    if (other.applied != never)  // Its heal has failed.
      return step.due == never && step.on.event == trigger_event::healed &&
             step.on.match == other.id;
    const auto needs_it = [&](const Trigger& it) {
      return other.id == it.match || other.id == it.after;
    };
    if (step.due == never) return needs_it(step.on);
    // One that got half way is undone first.
    const bool is_over = other.due == never || other.healed != never;
    return step.applied != never && is_over && needs_it(step.until);
  });
}

// A long timeline has too many steps for a thread each. One on the clock goes behind those of its
// class that are planned to be over before it begins.
std::vector<std::vector<std::size_t>> lanes_of(const std::vector<FaultRecord>& timeline,
                                               std::size_t first) {
  std::vector<std::vector<std::size_t>> lanes;
  std::multimap<std::string, std::size_t> of_class;
  for (std::size_t i = 0; i < timeline.size(); ++i) {
    const FaultRecord& step = timeline[i];
    auto [it, end] = of_class.equal_range(step.fault);
    while (it != end && timeline[lanes[it->second].back() - first].planned_heal > step.planned)
      ++it;
    const bool is_timed = step.on.event.empty();
    if (is_timed && it == end) of_class.emplace(step.fault, lanes.size());
    (is_timed && it != end ? lanes[it->second] : lanes.emplace_back()).push_back(first + i);
  }
  return lanes;
}

}  // namespace

std::vector<FaultRecord> RoundPlayer::play(std::vector<FaultRecord> round,
                                           const std::stop_token& stop,
                                           const std::function<void()>& on_armed) {
  constexpr std::size_t most_old_threads = 64;
  faults_.choose_group(round);
  const std::size_t first = faults_.add(round);
  for (std::size_t i = 0; i < round.size(); ++i) faults_.aim(first + i, round[i].group);
  faults_.events().expect_round(round, first);
  on_armed();
  while (lanes_.size() > most_old_threads) lanes_.pop_front();
  late_ = Nanos{0};
  std::vector<Lane*> steps;
  steps.reserve(round.size());
  for (std::size_t i = 0; i < round.size(); ++i) steps.push_back(&start_lane({first + i}, nullptr));
  const auto stop_all = [&steps] {
    for (Lane* step : steps) step->thread.request_stop();
  };
  const std::stop_callback stopped(stop, stop_all), frozen(faults_.frozen(), stop_all);
  const Nanos began = faults_.now();
  for (bool over = false; !over;) {
    std::this_thread::sleep_for(poll_pause(look_every, faults_.now() - began));
    over = true;
    for (std::size_t i = 0; i < round.size(); ++i) {
      over = (steps[i]->has_ended || faults_.is_healed(first + i)) && over;
      round[i] = faults_.record(first + i);
    }
    for (std::size_t i = 0; i < round.size(); ++i)
      if (waits_in_vain(round[i], round)) steps[i]->thread.request_stop();
  }
  return round;
}

void RoundPlayer::arm_timeline(std::vector<FaultRecord> schedule) {
  timeline_ = std::move(schedule);
  first_of_timeline_ = faults_.add(timeline_);
  faults_.events().expect_round(timeline_, first_of_timeline_);
  has_named_rounds_ =
      std::ranges::any_of(timeline_, [](const FaultRecord& it) { return !round_of(it).empty(); });
}

void RoundPlayer::play_timeline(const Waits& waits, const std::stop_token& stop) {
  std::vector<std::stop_source> sources;
  for (std::vector<std::size_t>& steps : lanes_of(timeline_, first_of_timeline_))
    sources.push_back(start_lane(std::move(steps), &waits).thread.get_stop_source());
  const auto stop_all = [&sources] {
    for (std::stop_source& lane : sources) lane.request_stop();
  };
  const std::stop_callback stopped(stop, stop_all), frozen(faults_.frozen(), stop_all);
  for (Lane& lane : lanes_) lane.thread.join();
  lanes_.clear();
}

// `waits` is null outside a timeline.
RoundPlayer::Lane& RoundPlayer::start_lane(std::vector<std::size_t> steps, const Waits* waits) {
  Lane& lane = lanes_.emplace_back();
  lane.thread =
      std::jthread([this, &lane, steps = std::move(steps), waits](const std::stop_token& stop) {
        raise_thread_priority();  // A fault that waits for an event races with what follows it.
        for (const std::size_t index : steps) {
          if (!await_turn(index, waits, stop)) break;
          std::function<Nanos()> next_due;
          if (waits != nullptr)
            next_due = [this, plan = faults_.record(index)] { return next_of_class(plan); };
          faults_.execute(index, stop, std::move(next_due));
        }
        lane.has_ended = true;
      });
  return lane;
}

bool RoundPlayer::await_turn(std::size_t index, const Waits* waits, const std::stop_token& stop) {
  const FaultRecord plan = faults_.record(index);
  if (!plan.on.event.empty())
    return faults_.await_event(index, late_, stop, [&] {
      return waits != nullptr && !round_of(plan).empty() && plan.planned < latest_round_.load();
    });
  // If an upgrade were postponed, a node might get none.
  if (waits != nullptr && !effects_of(plan).upgrades) return await_cluster(index, *waits, stop);
  if (!faults_.sleep_until(plan.planned, stop)) return false;
  faults_.make_due(index, {});
  return true;
}

bool RoundPlayer::await_cluster(std::size_t index, const Waits& waits,
                                const std::stop_token& stop) {
  const FaultRecord plan = faults_.record(index);
  const std::string round = round_of(plan);
  const auto is_due = [&] { return faults_.now() >= plan.planned + late_.load(); };
  const auto postpone = [&] { late_ = std::max(late_.load(), faults_.now() - plan.planned); };
  while (faults_.sleep_until(plan.planned + late_.load(), stop)) {
    // It becomes due under the lock, so that the next one waits for this one too.
    const std::lock_guard lock(waiting_);
    if (!is_due()) continue;  // Another lane has waited meanwhile.
    while (waits.is_too_early() && faults_.sleep_until(faults_.now() + look_every, stop))
      postpone();
    if (has_named_rounds_ && plan.planned > waited_for_) {
      waited_for_ = plan.planned;
      // At each look, so that faults which wait for an event give up later.
      calm_.await(round, Calm::usual_quiet, stop, postpone);
    }
    if (waits.hold_back && (round.empty() || round != std::exchange(held_round_, round))) {
      waits.hold_back(stop);
      postpone();
    }
    if (stop.stop_requested()) return false;
    if (!round.empty()) latest_round_ = plan.planned;
    faults_.make_due(index, late_);
    return true;
  }
  return false;
}

Nanos RoundPlayer::next_of_class(const FaultRecord& plan) const {
  Nanos next = never;
  for (const FaultRecord& other : timeline_)
    if (plan.on.event.empty() && other.on.event.empty() && other.fault == plan.fault &&
        other.planned > plan.planned)
      next = std::min(next, other.planned + late_.load());
  return next;
}

}  // namespace clew
