// The load goes on until the experiments are done.

#include <algorithm>
#include <map>

#include "harness/capabilities/groups.h"
#include "harness/fault_effects.h"
#include "harness/fault_state/awaits_writes.h"
#include "harness/run/steering.h"
#include "nemesis/schedule/named_rounds.h"
#include "nemesis/schedule/scenarios.h"

namespace clew {
namespace {

// What a recorded experiment may take, in a schedule that is played by the clock.
constexpr Nanos recorded_experiment = std::chrono::seconds(15);

bool is_of_experiment(const FaultRecord& step) { return is_experiment(step_of(step).scenario); }

}  // namespace

bool Steering::has_open_experiments() const {
  return !gives_up_on_writes() && !exam_.remaining().empty();
}

// A run that has failed gets no overtime, and upgrades get at most as much as the run had.
void Steering::hold_load_for_experiments() {
  remaining_experiments_ = static_cast<int>(has_open_experiments() ? exam_.remaining().size() : 0);
  has_bad_service_ |= restores_ > 0 || feedback_.service.has_lasting_errors() ||
                      !std::ranges::all_of(feedback_.service.stalled_nodes(run_.now()),
                                           [this](const auto& it) { return may_stall(it); });
  const bool has_failed = gives_up_on_writes() || findings_.has_violation() ||
                          (has_bad_service_ && !spec_.waivers.may_waive_stall());
  const auto had_overtime = [](const rounds::Round& it) {
    return is_of_experiment(it.front()) || effects_of(it.front()).upgrades;
  };
  Nanos end =
      upgrades_.is_done() ? Nanos{0} : std::max(2 * spec_.time_limit, load_held_until_.load());
  if (spec_.exam.is_binding &&
      (has_open_experiments() ||
       (is_replay() && std::ranges::any_of(given_.remaining(), had_overtime))))
    end = std::max(end, longest_exam);
  if (spec_.exam.is_binding && !spec_.is_steered() && rounds_played_ == 0)
    for (const FaultRecord& step : spec_.schedule)
      if (is_of_experiment(step)) end = std::max(end, step.planned + recorded_experiment);
  hold_load_until(has_failed && !is_replay() ? Nanos{0} : end);
}

void Steering::hold_load_until(Nanos time) { load_held_until_ = time; }

// The load asks when it begins, and again when its time is over. By then most holds have ended.
Nanos Steering::extend_load() {
  if (run_.now() < spec_.time_limit / 2) return extra_time_;
  const Nanos extra = time_limit() - spec_.time_limit;
  if (extra > extra_time_.load()) has_overrun_ = true;
  return extra;
}

void Steering::see_leaders_of_groups() {
  if (run_.groups() == nullptr) return;
  std::map<std::string, std::string> leaders;
  for (const std::string& group : run_.groups()->names())
    leaders[group] = faults_.events().leader_now(group);
  exam_.see_leaders(std::move(leaders));
}

Nanos Steering::longest_outage() const {
  return std::chrono::ceil<std::chrono::seconds>(feedback_.service.longest_outage());
}

void Steering::see_outcome(const std::vector<FaultRecord>& round) {
  has_missed_writes_ |= std::ranges::any_of(round, [&](const FaultRecord& step) {
    return awaits_writes(step) && step.applied != never && step.healing != never &&
           step.healing >= step.planned_heal &&
           feedback_.service.had_outage_between(step.applied, step.healing);
  });
  if (spec_.fail_fast && gives_up_on_writes()) ends_load_ = true;
}

Exam Steering::exam() const {
  if (gives_up_on_writes()) return exam_.result({.why = "writes stopped under an earlier fault"});
  if (run_.now() < spec_.time_limit) return exam_.result({.why = "the run ended before it"});
  if (!spec_.exam.is_binding)
    return exam_.result(
        {.why = "the run is too short for it", .enable = "the default --time-limit"});
  if (run_.now() + std::chrono::minutes(1) < longest_exam)
    return exam_.result({.why = "the run ended before it"});
  return exam_.result(
      {.why = "the run had no time left for it", .enable = "a longer --time-limit"});
}

}  // namespace clew
