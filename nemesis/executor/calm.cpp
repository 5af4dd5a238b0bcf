#include "nemesis/executor/calm.h"

#include <algorithm>

#include "harness/fault_state/round_step.h"
#include "harness/util/polling.h"

namespace clew {

constexpr Nanos recovery_timeout = std::chrono::seconds(5);

bool Calm::holds(const std::string& round, Nanos quiet) const {
  const Nanos now = faults_.now(), healed = faults_.last_heal();
  if (awaits_write(quiet) || (last_write() != Nanos{0} && now < healed + straggler_wait_ &&
                              now >= next_straggler_wait_ && !clients_->all_answered_since(healed)))
    return false;
  const auto is_under_way = [&](const FaultRecord& it) {
    return it.due <= now && it.healing == never && it.error.empty() && round_of(it) != round;
  };
  return faults_.inspect([&](const auto& all) { return std::ranges::none_of(all, is_under_way); });
}

void Calm::await(const std::string& round, Nanos quiet, const std::stop_token& stop,
                 const std::function<void()>& on_look) const {
  const Nanos since = faults_.now();
  Nanos end = since + recovery_timeout;
  do {
    const Nanos now = faults_.now();
    if (is_stalled() && now < since + progress_limit + recovery_timeout)
      end = now + recovery_timeout;
    on_look();
    if (holds(round, quiet) || (now >= end && !faults_.is_in_overtime())) return;
  } while (
      !faults_.frozen().stop_requested() &&
      faults_.sleep_until(faults_.now() + poll_pause(look_every, faults_.now() - since), stop));
}

// A node that has had its time is not waited for in each round.
void Calm::excuse_stragglers() {
  if (clients_ != nullptr && faults_.now() >= next_straggler_wait_ &&
      !clients_->all_answered_since(faults_.last_heal()))
    next_straggler_wait_ = faults_.now() + recovery_timeout;
}

// Negative if none has succeeded yet, zero if that is not known.
Nanos Calm::last_write() const { return clients_ == nullptr ? Nanos{0} : clients_->last_change(); }

bool Calm::awaits_write(Nanos quiet) const {
  const Nanos last = last_write(), healed = faults_.last_heal();
  return last != Nanos{0} && healed != Nanos{0} && last < healed + quiet;
}

// Writes succeeded before, all is healed, and none does. The next fault might cure that, unseen.
bool Calm::is_stalled() const {
  const auto is_in_force = [](const FaultRecord& it) {
    return it.applied != never && it.healed == never;
  };
  return last_write() >= Nanos{0} && awaits_write(usual_quiet) &&
         faults_.inspect([&](const auto& all) { return std::ranges::none_of(all, is_in_force); });
}

}  // namespace clew
