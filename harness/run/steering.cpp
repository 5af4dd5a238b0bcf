#include "harness/run/steering.h"

#include <algorithm>
#include <utility>

#include "harness/error.h"
#include "harness/fault_state/awaits_writes.h"
#include "harness/io/atomic_file.h"
#include "harness/roles.h"
#include "harness/run/manual_recovery.h"
#include "harness/run/recovery.h"
#include "harness/store/run_journals.h"
#include "harness/util/nearest.h"
#include "harness/util/polling.h"
#include "nemesis/executor/fsync_watch.h"
#include "nemesis/rounds/fit_steps.h"
#include "nemesis/rounds/tuning.h"
#include "nemesis/schedule/named_rounds.h"
#include "nemesis/schedule/plan.h"
#include "nemesis/schedule/recovery_check.h"
#include "nemesis/schedule/scenarios.h"
#include "nemesis/schedule/schedule_file.h"

namespace clew {
namespace {

// The cluster did not do as it was asked. No machine was lost.
struct FailedChange : HarnessError {
  using HarnessError::HarnessError;
};

constexpr Nanos quiet_at_end = std::chrono::seconds(1);
constexpr double checked_share = 0.2;  // Of the rounds of --rounds.

}  // namespace

Steering::Steering(LiveRun& run, const RunSpec& spec, FaultExecutor& faults, Feedback& feedback,
                   AfterRound after_round, Findings findings, RoundPlayer::Waits waits)
    : run_(run),
      spec_(spec),
      faults_(faults),
      feedback_(feedback),
      after_round_(std::move(after_round)),
      findings_(std::move(findings)),
      waits_(std::move(waits)) {
  if (spec.in_rounds) given_ = GivenRounds::one_after_another(spec.schedule);
  if (is_replay()) given_ = GivenRounds::as_recorded(spec.schedule);
  if (!spec.is_steered()) player_.arm_timeline(spec.schedule);
  available_ = spec.available_faults.value_or(
      rounds::AvailableFaults{.has_leader = dynamic_cast<HasPrimary*>(&system_) != nullptr});
  available_.unmet_needs = unmet_needs(cluster_);
  exam_.observe_by([this](const auto& name) { return feedback_.situations.is_observable(name); });
}

// More faults could take the majority from a cluster that lacks a member.
void Steering::need_all_members(const std::vector<FaultRecord>& round) {
  for (const FaultRecord& step : round)
    if (step.applied != never && !step.error.empty() && effects_of(step).changes_membership)
      throw FailedChange(step.id + " " + step.error);
}

void Steering::start() {
  thread_ = std::jthread([this](const std::stop_token& stop) {
    try {
      pace(stop);
    } catch (const std::exception& e) {
      Incident failure{Incident::Kind::failed_fault, run_.now(), "",
                       run_.stored_text(std::string("no more faults were injected: ") + e.what())};
      if (dynamic_cast<const FailedChange*>(&e) != nullptr)
        failure.origin = Incident::Origin::server;
      run_.record(incident_journal, failure);
      ends_load_ = spec_.in_rounds;
    }
    remaining_experiments_ = 0;
    hold_load_until({});
    if (has_overrun_ && faults_.sleep_until(time_limit(), stop)) ends_load_ = true;
  });
}

void Steering::stop() try {
  thread_ = {};
  moments_.reset();
  player_.join();
  if (std::exchange(has_stopped_, true)) return;
  if (is_replay())
    for (const rounds::Round& round : given_.remaining()) faults_.add(round);
  if (spec_.chooses_rounds()) report_gaps();
  if (!played_.empty()) write_file_atomically(run_.setting.folder / "schedule.toml", played_);
} catch (const std::exception& e) { run_.warn(e.what()); }

void Steering::pace(const std::stop_token& stop) {
  hold_load_for_experiments();
  adapt_to(spec_.calibration.value_or(Calibration{}),
           is_replay() ? std::ranges::any_of(spec_.schedule, is_recovery_check)
                       : spec_.checks_recovery && !spec_.chooses_rounds());
  bool is_healthy = spec_.chooses_rounds() ? prepare_choices(stop)
                    : spec_.in_rounds      ? await_first_write(stop)
                                           : is_replay() || play_timeline(stop);
  while (is_healthy) {
    std::vector<FaultRecord> round = next_round(stop);
    if (round.empty()) break;
    is_healthy = play_and_recover(std::move(round), stop);
  }
  if (spec_.in_rounds) end_given_rounds(is_healthy, stop);
  // Whoever names only experiments waits for nothing else.
  if (is_healthy && spec_.names_scenarios && spec_.scenarios.empty() && spec_.schedule.empty() &&
      !spec_.generates_rounds())
    ends_load_ = true;
}

// Whether experiments follow it.
bool Steering::play_timeline(const std::stop_token& stop) {
  std::stop_source ending;
  const std::stop_callback stopped(stop, [&ending] { ending.request_stop(); });
  std::jthread timer;  // The load is held for the experiments, and not for a timeline that is late.
  if (spec_.exam.has_rounds())
    timer = std::jthread([&](const std::stop_token& own) {
      if (faults_.sleep_until(spec_.time_limit, own)) ending.request_stop();
    });
  player_.play_timeline(waits_, ending.get_token());
  exam_.learn({}, {faults_.records()});
  if (!spec_.exam.has_rounds()) return false;
  played_ = schedule_to_toml(spec_.schedule);
  return !stop.stop_requested() && recover_from({}, stop);
}

void Steering::end_given_rounds(bool is_healthy, const std::stop_token& stop) {
  moments_.reset();
  if (is_healthy && spec_.schedule.empty())
    is_healthy = recover_from({}, stop);  // Its first start.
  if (is_healthy) ends_load_ = true;
  if (rounds_played_ == 0) faults_.add(spec_.schedule);  // Without a fault it must not pass.
  if (!given_.remaining().empty())
    run_.not_tested({"the schedule from " + given_.remaining().front().front().id + " on",
                     "the run ended before it",
                     run_.now() >= time_limit() ? "a longer --time-limit" : ""});
}

// A search learns the steps of file operations from every round, where they cost little to see.
void Steering::observe(const std::vector<FaultRecord>& round) {
  const auto step = std::ranges::find_if(round, observes_moments);
  const bool is_asked = step != round.end();
  if (is_asked ||
      dynamic_cast<ReportsFileOperations*>(cluster_.disk(cluster_.nodes().front())) != nullptr)
    moments_.emplace(cluster_, faults_.events(), round_of(round.front()), is_asked ? step->id : "",
                     is_asked ? MomentWatch::Scope::all : MomentWatch::Scope::files,
                     std::bind_front(&Steering::see_fsync, this));
}

void Steering::record_moments() {
  if (moments_)
    for (const Moment& moment : moments_->end()) run_.record(moment_journal, moment);
  moments_.reset();
}

void Steering::see_fsync(const std::string& node, const std::string& path) {
  if (!feedback_.situations.logs_snapshots()) feedback_.situations.see_fsync(node, path);
  faults_.events().fsync(node, path);
}

// A recovery check takes as long as a round, and keeps faults from meeting a node that is still
// catching up. The choice is by name, so that it stays when other rounds are minimized away.
bool Steering::is_sampled(const std::vector<FaultRecord>& round) const {
  return Rng::stream(spec_.seed, "check " + round_of(round.front())).chance(checked_share);
}

// False after a stop or a freeze.
bool Steering::prepare_choices(const std::stop_token& stop) {
  const Calibration calibration = measure(stop);
  if (stop.stop_requested()) return false;
  feedback_.load.set_calibration(calibration);
  adapt_to(calibration, spec_.checks_recovery);
  const Situations& situations = feedback_.situations;
  const PlannerSetting setting{
      .scenarios = spec_.chosen_scenarios(checks_recovery_),
      .nodes = count_leading_nodes(system_.facts().roles, cluster_.nodes().size()),
      .time_scale = calibration.time_scale,
      .election = calibration.election,
      .restart = calibration.restart,
      .tears_writes = system_.promise(true).level != Guaranteed::lost_writes,
      .restart_shortens_log =
          system_.facts().drops_log_on_restart && situations.is_observable("snapshot-taken"),
      .is_observable = [&](const std::string& name) { return situations.is_observable(name); },
      .times_reached = [&](const std::string& name) { return situations.count(name); },
      .has_silent_node = [this] { return feedback_.service.is_any_starting(run_.now()); }};
  planner_.emplace(setting);
  ordinary_.emplace(spec_.schedule, setting);
  // The nodes that the calibration restarted must recover like any other.
  if (!recover_from(faults_.records(), stop)) return false;
  // The planner begins with what only a young cluster can show.
  if (run_.now() >= rounds::tuning::early_time || calibration.time_scale > 1) return true;
  std::vector<FaultRecord> first = draw(*planner_);
  return first.empty() || play_and_recover(std::move(first), stop);
}

// It begins now, or at its recorded time. Empty if the source has none that fits.
std::vector<FaultRecord> Steering::draw(rounds::Source& source) {
  const Calibration measured = feedback_.load.calibration().value_or(Calibration{});
  exam_.set_pace({measured.restart, longest_outage()});
  // Scenarios get no overtime.
  const Nanos end = &source == &given_ ? time_limit()
                    : planner_ && (&source == &*planner_ || &source == &*ordinary_)
                        ? spec_.time_limit + extra_time_.load() - quiet_at_end
                        : time_limit() - quiet_at_end;
  rounds::Draft draft{
      .available = available_,
      .election = measured.election > Nanos{0}
                      ? std::max(measured.election, rounds::tuning::shortest_election)
                      : rounds::tuning::usual_election,
      .rng = rng_,
      .start = next_millisecond(),
      .end = end};
  source.draw(draft);
  if (&source != &given_) omitted_steps_.merge(rounds::fit_steps(draft.steps, draft.available));
  move_round(draft.steps, draft.start);
  return std::move(draft.steps);
}

std::vector<FaultRecord> Steering::next_round(const std::stop_token& stop) {
  hold_load_for_experiments();
  // Until the last victim is back, the next one may be a loss that no system can bear.
  const std::deque<rounds::Round>& given = given_.remaining();
  if (given.empty() ? has_open_experiments() && !checks_recovery_  // Or it has waited for each.
                    : std::ranges::any_of(given.front(), awaits_failover))
    await_failing_nodes(run_, feedback_.service, stop);
  if (stop.stop_requested()) return {};
  hold_load_for_experiments();  // The wait may have decided the run.
  see_leaders_of_groups();
  std::vector<rounds::Source*> sources{&given_, &upgrades_};
  if (has_open_experiments()) sources.push_back(&exam_);
  if (planner_) sources.insert(sources.end(), {&*ordinary_, &*planner_});
  for (rounds::Source* source : sources)
    if (std::vector<FaultRecord> round = draw(*source); !round.empty()) return round;
  if (ordinary_) {
    ordinary_->hurry();
    if (std::vector<FaultRecord> round = draw(*ordinary_); !round.empty()) return round;
  }
  upgrades_.hurry();
  return draw(upgrades_);
}

// False after a stop or a freeze.
bool Steering::play_and_recover(std::vector<FaultRecord> round, const std::stop_token& stop) {
  const bool is_check = is_recovery_check(round.front());  // Only a replay brings these along.
  if (is_replay() && !is_check) feedback_.load.end_recovery();
  if (spec_.in_rounds) observe(round);
  ++rounds_played_;
  round = play(std::move(round), stop);
  if (stop.stop_requested()) return false;
  if (!is_replay()) need_all_members(round);
  if (spec_.in_rounds) return recover_from_given(round, stop);
  return is_check || recover_from(round, stop);
}

// With --rounds, most get only the wait for the next write.
bool Steering::recover_from_given(const std::vector<FaultRecord>& round,
                                  const std::stop_token& stop) {
  is_round_sampled_ = given_.remaining().empty() || is_sampled(round);
  const bool looks = std::ranges::any_of(round, [](const FaultRecord& it) {
    return it.looks_first || observes_moments(it) ||
           (it.applied != never && effects_of(it).changes_membership);
  });
  const bool is_healthy =
      is_round_sampled_ || looks ? recover_from(round, stop) : await_next_write(stop);
  record_moments();
  return is_healthy;
}

// So that a run that is killed can be replayed. Ever more rarely, as the file grows.
void Steering::save_round(const std::vector<FaultRecord>& round) {
  played_ += (played_.empty() ? "" : "\n") + schedule_to_toml(round);
  if (const Nanos now = run_.now(); now >= next_save_) {
    write_file_atomically(run_.setting.folder / "schedule.toml", played_);
    next_save_ = now + now / 20;
  }
}

std::vector<FaultRecord> Steering::play(std::vector<FaultRecord> round,
                                        const std::stop_token& stop) {
  faults_.choose_group(round);
  if (!spec_.in_rounds && !is_replay()) save_round(round);
  // It slows every fsync down, so it is used only in the rounds that wait for one.
  std::optional<FsyncWatch> fsyncs;
  const bool finds_snapshots = !feedback_.situations.logs_snapshots();
  const bool waits = std::ranges::any_of(round, [&](const FaultRecord& step) {
    return step.on.is_of_disk() || step.until.is_of_disk() ||
           (finds_snapshots && step.on.match == "snapshot-taken");
  });
  if (waits && !moments_ && cluster_.disk(cluster_.nodes().front()) != nullptr)
    fsyncs.emplace(cluster_, std::bind_front(&Steering::see_fsync, this),
                   std::ranges::any_of(round, waits_for_file)
                       ? std::bind_front(&Events::file_operation, &faults_.events())
                       : FsyncWatch::OnOperation{});
  const Nanos held_before = load_held_until_;
  bool demands_writes = false;
  for (const FaultRecord& step : round)
    if (awaits_writes(step)) {
      demands_writes = true;
      const Nanos end = step.on.event.empty() ? step.planned_heal : run_.now() + 2 * step.lasts;
      hold_load_until(std::max(load_held_until_.load(), end + quiet_at_end));
    }
  rounds::Played played;
  const auto play_steps = [&] { played.steps = player_.play(round, stop); };
  // An experiment reads after its restart, for which some systems need their operator.
  if (is_experiment(step_of(round.front()).scenario) && !demands_writes &&
      std::ranges::any_of(round, [](const auto& it) { return effects_of(it).restarts_servers; }))
    with_operator(run_, play_steps);
  else
    play_steps();
  hold_load_until(held_before);
  see_outcome(played.steps);
  upgrades_.learn(round, played);
  if (!stop.stop_requested()) exam_.learn(round, played);
  if (planner_) planner_->learn(round, played);
  if (ordinary_) ordinary_->learn(round, played);
  return std::move(played.steps);
}

}  // namespace clew
