#include "nemesis/executor/round_player.h"

#include <algorithm>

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
    if (other.applied != never || other.error.empty()) return false;
    const auto needs_it = [&](const Trigger& it) {
      return other.id == it.match || other.id == it.after;
    };
    if (step.due == never) return needs_it(step.on);
    // One that got half way is undone first.
    const bool is_over = other.due == never || other.healed != never;
    return step.applied != never && is_over && needs_it(step.until);
  });
}

}  // namespace

std::vector<FaultRecord> RoundPlayer::play(std::vector<FaultRecord> round, std::size_t first,
                                           Nanos late, const std::stop_token& stop,
                                           const std::function<void()>& on_armed) {
  constexpr std::size_t most_old_threads = 64;
  faults_.choose_group(round);
  for (std::size_t i = 0; i < round.size(); ++i) faults_.aim(first + i, round[i].group);
  faults_.events().expect_round(round, first);
  on_armed();
  while (steps_.size() > most_old_threads) steps_.pop_front();
  std::vector<Playing*> steps;
  for (std::size_t i = 0; i < round.size(); ++i) {
    Playing* step = steps.emplace_back(&steps_.emplace_back());
    step->thread = std::jthread([=, this](const std::stop_token& own) {
      play_step(first + i, late, own);
      step->has_ended = true;
    });
  }
  const auto stop_all = [&steps] {
    for (Playing* step : steps) step->thread.request_stop();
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

void RoundPlayer::play_step(std::size_t index, Nanos late, const std::stop_token& stop) {
  raise_thread_priority();  // A fault that waits for an event races with what follows it.
  if (const FaultRecord plan = faults_.record(index); plan.on.event.empty()) {
    if (!faults_.sleep_until(plan.planned + late, stop)) return;
    faults_.make_due(index, late);
  } else if (!faults_.await_event(index, late, stop)) {
    return;
  }
  faults_.execute(index, stop);
}

std::vector<std::vector<FaultRecord>> split_into_rounds(const std::vector<FaultRecord>& schedule) {
  std::vector<std::vector<FaultRecord>> rounds;
  Nanos end{};  // Of the last round's steps on the clock.
  for (const FaultRecord& step : schedule) {
    const bool is_timed = step.on.event.empty();
    if (rounds.empty() ||
        (is_timed && (step.planned > end || round_of(step) != round_of(rounds.back().front())))) {
      rounds.emplace_back();
      end = {};
    }
    rounds.back().push_back(step);
    if (is_timed) end = std::max(end, step.planned_heal);
  }
  return rounds;
}

}  // namespace clew
