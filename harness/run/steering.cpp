#include "harness/run/steering.h"

#include <algorithm>
#include <utility>

#include "checkers/oracles/excuses.h"
#include "harness/error.h"
#include "harness/io/atomic_file.h"
#include "harness/util/nearest.h"
#include "harness/util/polling.h"
#include "harness/util/text.h"
#include "nemesis/executor/fsync_watch.h"
#include "nemesis/leader_agreement.h"
#include "nemesis/progress_wait.h"
#include "nemesis/schedule/named_rounds.h"
#include "nemesis/schedule/optional_steps.h"
#include "nemesis/schedule/plan.h"
#include "nemesis/schedule/recovery_check.h"
#include "nemesis/schedule/rounds.h"
#include "nemesis/schedule/schedule_file.h"

namespace clew {
namespace {

constexpr Nanos warm_up = std::chrono::milliseconds(500), sample_time = std::chrono::seconds(1);
constexpr Nanos longest_election = std::chrono::seconds(15);
constexpr Nanos longest_restart = std::chrono::seconds(10);
// Election timeouts are random, so a quick system is measured twice.
constexpr Nanos quick_failover = std::chrono::milliseconds(1500);
// Unless it is so quick that no scenario would be scaled anyway.
constexpr Nanos unscaled_election = std::chrono::milliseconds(200);
constexpr Nanos status_timeout = std::chrono::milliseconds(250);
// A node that is still starting does not respond, and must not hold up the run.
constexpr Nanos survey_timeout = std::chrono::milliseconds(80);
constexpr Nanos status_interval = std::chrono::milliseconds(10);
constexpr Nanos quiet_at_end = std::chrono::seconds(1);
// A slower system may need more time to catch up than a bare majority is given.
constexpr Nanos slowest_checked_restart = std::chrono::seconds(3);
constexpr Nanos harmless_check = std::chrono::milliseconds(200);
constexpr Nanos short_quiet = std::chrono::milliseconds(50);
constexpr Nanos quick_start = std::chrono::milliseconds(400);
constexpr Nanos longest_warm_up = std::chrono::milliseconds(1500);
constexpr double checked_share = 0.25;  // Of the rounds of --rounds.
constexpr int pause_in_percent = 4;     // Of --nemesis-interval, between rounds.

FaultRecord kill_of_leader(int number, Nanos start) {
  const std::string id =
      std::string(calibration_scenario) + "#" + std::to_string(number) + "/leader";
  return {.id = id,
          .fault = "kill",
          .target = "leader",
          .planned = start,
          .planned_heal = start + longest_election,
          .until = {.event = "ack", .match = "change", .node = "not-hit:" + id, .count = 20}};
}

Nanos whole_milliseconds(Nanos time) { return std::chrono::ceil<std::chrono::milliseconds>(time); }

// More faults could take the majority from a cluster that lacks a member.
void need_all_members(const std::vector<FaultRecord>& round) {
  for (const FaultRecord& step : round)
    if (step.applied != never && !step.error.empty() && effects_of(step).changes_membership)
      throw HarnessError(step.id + " " + step.error);
}

}  // namespace

Steering::Steering(LiveRun& run, const RunSpec& spec, FaultExecutor& faults, Feedback& feedback,
                   bool large_values, AfterRound after_round)
    : run_(run),
      spec_(spec),
      faults_(faults),
      feedback_(feedback),
      large_values_(large_values),
      after_round_(std::move(after_round)) {
  if (spec.scenarios.empty() && !spec.in_rounds) faults.add(spec.schedule);
}

void Steering::start() {
  thread_ = std::jthread([this](const std::stop_token& stop) {
    try {
      if (spec_.in_rounds) return play_given_rounds(stop);
      spec_.scenarios.empty() ? replay(stop) : steer(stop);
    } catch (const std::exception& e) {
      run_.report(Incident::Kind::failed_fault,
                  std::string("no more faults were injected: ") + e.what());
      ends_load_ = spec_.in_rounds;
    }
  });
}

void Steering::stop() try {
  thread_ = {};
  player_.join();
  if (std::exchange(has_stopped_, true) || spec_.scenarios.empty()) return;
  report_gaps();
  if (!played_.empty()) write_file_atomically(run_.setting.folder / "schedule.toml", played_);
} catch (const std::exception& e) { run_.warn(e.what()); }

void Steering::adapt_to(const Calibration& calibration, bool may_check_recovery) {
  checks_recovery_ = may_check_recovery && calibration.restart < slowest_checked_restart;
  // Then await_service() waits for each node that has started.
  if (checks_recovery_) calm_.limit_straggler_wait(std::max(quick_start, 3 * calibration.restart));
}

// A round comes at its recorded time, or once the cluster has settled.
void Steering::replay(const std::stop_token& stop) {
  adapt_to(spec_.calibration.value(), std::ranges::any_of(spec_.schedule, is_recovery_check));
  std::size_t first = 0;
  for (std::vector<FaultRecord>& round : split_into_rounds(spec_.schedule)) {
    const bool is_check = is_recovery_check(round.front());
    if (!is_check) feedback_.relief.end_recovery();
    const Nanos late = std::max(run_.now() - round.front().planned, Nanos{0});
    const std::vector<FaultRecord> played = play_from(first, std::move(round), late, stop);
    first += played.size();
    if (stop.stop_requested() || (!is_check && !settle(played, stop))) return;
    after_round_(played, stop);
  }
}

void Steering::play_given_rounds(const std::stop_token& stop) {
  adapt_to({}, spec_.checks_recovery);
  std::vector<std::vector<FaultRecord>> rounds = named_rounds(spec_.schedule);
  bool goes_on = await_first_write(stop) && await_first_service(stop);
  auto round = rounds.begin();
  for (; goes_on && round != rounds.end() && run_.now() < spec_.time_limit; ++round) {
    move_round(*round, whole_milliseconds(run_.now()) - start_of_round(*round));
    const std::vector<FaultRecord> played = play(*round, stop);
    if (!stop.stop_requested()) need_all_members(played);
    const bool is_checked = round + 1 == rounds.end() || is_sampled(played);
    goes_on = is_checked ? recover_from(played, stop) : await_next_write(stop);
  }
  ends_load_ = goes_on;
  if (round == rounds.begin()) faults_.add(spec_.schedule);  // Without a fault it must not pass.
  if (round != rounds.end())
    run_.not_tested({"the schedule from " + round->front().id + " on", "the run ended before it",
                     run_.now() >= spec_.time_limit ? "a longer --time-limit" : ""});
}

// Only a node that has served before the first fault must serve again after it.
bool Steering::await_first_service(const std::stop_token& stop) const {
  const Nanos began = run_.now();
  while (!feedback_.service.all_served_at_first(cluster_.nodes().size()) &&
         run_.now() < began + longest_warm_up)
    if (!sleep_for(routine(status_interval), stop)) return false;
  return true;
}

// A full recovery takes as long as a round, and keeps faults from meeting a node that is still
// catching up. The choice is by name, so that it stays when other rounds are minimized away.
bool Steering::is_sampled(const std::vector<FaultRecord>& round) const {
  return Rng::stream(spec_.seed, "check " + round_of(round.front())).chance(checked_share) ||
         std::ranges::any_of(round, [](const FaultRecord& step) {
           return step.applied != never && effects_of(step).changes_membership;
         });
}

// The next fault might cure a cluster that is stuck. False after a stop or a freeze.
bool Steering::await_next_write(const std::stop_token& stop) {
  Calm writes(faults_);
  writes.limit_straggler_wait({});
  writes.await("", {}, stop);
  if (hold_back_) hold_back_(stop);
  return !stop.stop_requested() && !faults_.frozen().stop_requested();
}

// False after a stop or a freeze.
bool Steering::recover_from(const std::vector<FaultRecord>& round, const std::stop_token& stop) {
  if (!settle(round, stop)) return false;
  check_recovery(round, stop);
  after_round_(round, stop);
  sleep_for(feedback_.relief.end_recovery(), stop);
  if (hold_back_) hold_back_(stop);
  return true;
}

// The workload's own writes must succeed too, and their cold start is no measure.
bool Steering::await_first_write(const std::stop_token& stop) {
  Calibrator& calibrator = feedback_.calibrator;
  calibrator.await_write_after(Nanos{0});
  while (!calibrator.known() && !calibrator.write_acknowledged())
    if (!sleep_for(status_interval, stop)) return false;
  return true;
}

void Steering::steer(const std::stop_token& stop) {
  const Calibration calibration = measure(stop);
  if (stop.stop_requested()) return;
  feedback_.calibrator.set(calibration);
  adapt_to(calibration, spec_.checks_recovery);
  const Situations& situations = feedback_.situations;
  planner_.emplace(RoundPlanner::Setting{
      .scenarios = spec_.chosen_scenarios(checks_recovery_),
      .schedule = spec_.schedule,
      .seed = spec_.seed,
      .nodes = cluster_.nodes().size(),
      .time_scale = calibration.time_scale,
      .election = calibration.election,
      .restart = calibration.restart,
      .tears_writes = system_.promise(true).level != Guaranteed::lost_writes,
      .restart_shortens_log =
          system_.facts().drops_log_on_restart && situations.is_observable("snapshot-taken"),
      .times_reached = [&](const std::string& name) { return situations.count(name); },
      .is_observable = [&](const std::string& name) { return situations.is_observable(name); },
      .has_silent_node = [this] { return feedback_.service.is_any_starting(run_.now()); }});
  const std::vector<std::string> omitted = optional_steps([&](const FaultRecord& step) {
    return contains(spec_.omitted_steps, step.id) || (!checks_recovery_ && demands_recovery(step));
  });
  // The nodes that the calibration restarted must recover like any other.
  std::vector<FaultRecord> last_round = faults_.records();
  while (recover_from(last_round, stop)) {
    std::vector<FaultRecord> round =
        planner_->next(whole_milliseconds(run_.now()), spec_.time_limit - quiet_at_end);
    if (round.empty()) return;
    omitted_steps_.merge(omit_steps(round, omitted));
    last_round = play(std::move(round), stop);
    planner_->learn(last_round);
    if (stop.stop_requested()) return;
    need_all_members(last_round);
  }
}

bool Steering::checks_after(const std::vector<FaultRecord>& round) const {
  return checks_recovery_ && !has_stalled_ && (spec_.in_rounds || needs_recovery_check(round));
}

// The pause after a round. False after a stop or a freeze.
bool Steering::settle(const std::vector<FaultRecord>& round, const std::stop_token& stop) {
  const Nanos end = run_.now(), pause = spec_.nemesis_interval * pause_in_percent / 100;
  if (!checks_recovery_) return await_calm(pause, stop);
  // The wait for each node proves progress itself, and counts as part of the pause.
  if (!checks_after(round))
    return await_calm(pause - harmless_check, stop, short_quiet) && await_service(end, stop);
  feedback_.relief.begin_recovery(end);
  if (!await_calm(pause - harmless_check, stop, {}) || !await_service(end, stop)) return false;
  // A node that its leader ignores may have served by redirecting to the previous one.
  return follow_one_leader(stop) || await_service(run_.now(), stop);
}

bool Steering::await_calm(Nanos pause, const std::stop_token& stop, Nanos quiet) {
  if (faults_.sleep_until(faults_.last_heal() + pause, stop)) calm_.await("", quiet, stop);
  calm_.excuse_stragglers();
  return !stop.stop_requested() && !faults_.frozen().stop_requested();
}

// The next restart or election would cure a node that is deadlocked or ignores its leader. Left
// alone, it fails the rejoin check at the end. False if it stayed so until then.
bool Steering::await_service(Nanos since, const std::stop_token& stop) {
  auto& primary = dynamic_cast<HasPrimary&>(system_);
  for (const std::string& name : feedback_.service.silent_since(since)) {
    const Node& node = cluster_.node(name);
    if (feedback_.service.is_starting(name, run_.now()) &&
        !primary.leadership(cluster_, node, Clock::now() + survey_timeout))
      continue;
    const auto is_excused = [&](const auto& faults) {
      return is_excused_from_serving(name, faults);
    };
    if (faults_.inspect(is_excused)) continue;
    const Nanos begin = run_.now();
    awaits_node_ = true;
    while (contains(feedback_.service.silent_since(since), name) &&
           cluster_.status(node).life != Life::gone &&
           sleep_for(poll_pause(status_interval, run_.now() - begin), stop)) {}
    awaits_node_ = false;
  }
  return !stop.stop_requested();
}

// In some systems followers never name their leader, so it gives up after a few times.
bool Steering::follow_one_leader(const std::stop_token& stop) {
  if (leader_disputes_ >= 2) return true;
  const bool agree = await_same_leader(cluster_, dynamic_cast<HasPrimary&>(system_), survey_timeout,
                                       Clock::now() + quick_failover, stop);
  leader_disputes_ = agree ? 0 : leader_disputes_ + 1;
  return agree;
}

void Steering::check_recovery(const std::vector<FaultRecord>& round, const std::stop_token& stop) {
  if (!checks_after(round)) return;
  ++recovery_checks_;
  for (const bool is_second : {false, true}) {
    const Nanos start = whole_milliseconds(run_.now());
    const FaultRecord check =
        play({recovery_check(recovery_checks_, is_second, start)}, stop).front();
    has_stalled_ = run_.now() >= start + ProgressWait::in_bare_majority;
    // The nodes that were left out for so long have begun an election.
    if (run_.now() > start + harmless_check && !await_calm({}, stop)) return;
    if (check.applied == never || has_stalled_ || stop.stop_requested()) return;
  }
}

Calibration Steering::measure(const std::stop_token& stop) {
  Calibrator& calibrator = feedback_.calibrator;
  if (!await_first_write(stop)) return {};
  sleep_for(warm_up, stop);
  Measured measured;
  // Again if the rate has changed, or may yet.
  for (bool is_stale = true; is_stale && !stop.stop_requested();) {
    const double rate = calibrator.rate();
    calibrator.take_sample(run_.now());
    sleep_for(sample_time, stop);
    measured = calibrator.take_sample(run_.now());
    is_stale = calibrator.rate() != rate ||
               (feedback_.tuner->is_tuning(run_.now()) && run_.now() < longest_hold(spec_));
  }
  if (calibrate(measured, calibrator.rate(), spec_.calibrates_rate).rate < spec_.rate)
    feedback_.relief.enable();
  int samples = 0;
  for (int number = 1; number <= 2 && measured.election + measured.restart < quick_failover;
       ++number) {
    if (!await_calm({}, stop)) break;
    const FaultRecord kill =
        play({kill_of_leader(number, whole_milliseconds(run_.now()))}, stop).front();
    const std::optional<Nanos> acknowledged = calibrator.write_acknowledged();
    if (kill.applied == never || !acknowledged) break;  // Some clusters need every node.
    measured.election += *acknowledged - kill.applied;
    measured.restart += await_restart(kill, stop);
    ++samples;
    if (measured.election < unscaled_election) break;
  }
  measured.election /= std::max(samples, 1);
  measured.restart /= std::max(samples, 1);
  return calibrate(measured, calibrator.rate(), spec_.calibrates_rate);
}

// Zero if the node never reports: then it says nothing about the system's speed.
Nanos Steering::await_restart(const FaultRecord& kill, const std::stop_token& stop) const {
  auto& primary = dynamic_cast<HasPrimary&>(system_);
  const std::string server = nodes_hit(kill.hit).at(0);
  const Node& node = cluster_.node(server.substr(0, server.find('/')));
  while (kill.healing != never && run_.now() < kill.healing + longest_restart) {
    if (primary.leadership(cluster_, node, Clock::now() + status_timeout))
      return run_.now() - kill.healing;
    if (!sleep_for(status_interval, stop)) break;
  }
  return {};
}

std::vector<FaultRecord> Steering::play(std::vector<FaultRecord> round,
                                        const std::stop_token& stop) {
  if (cluster_.disk(cluster_.nodes().front()) == nullptr) spare_disks(round);
  if (!large_values_) spare_large_values(round);
  give_up_impossible_parameters(round, cluster_, system_);
  played_ += (played_.empty() ? "" : "\n") + schedule_to_toml(round);
  // So that a run that is killed can be replayed. Ever more rarely, as the file grows.
  if (const Nanos now = run_.now(); now >= next_save_ && !spec_.in_rounds) {
    write_file_atomically(run_.setting.folder / "schedule.toml", played_);
    next_save_ = now + now / 20;
  }
  const std::size_t first = faults_.add(round);
  return play_from(first, std::move(round), {}, stop);
}

std::vector<FaultRecord> Steering::play_from(std::size_t first, std::vector<FaultRecord> round,
                                             Nanos late, const std::stop_token& stop) {
  // It slows every fsync down, so it is used only in the rounds that wait for one.
  std::optional<FsyncWatch> fsyncs;
  const bool finds_snapshots = !feedback_.situations.logs_snapshots();
  const bool waits = std::ranges::any_of(round, [&](const FaultRecord& step) {
    return step.on.event == trigger_event::fsync ||
           (finds_snapshots && step.on.match == "snapshot-taken");
  });
  if (waits && cluster_.disk(cluster_.nodes().front()) != nullptr)
    fsyncs.emplace(cluster_,
                   [this, finds_snapshots](const std::string& node, const std::string& path) {
                     if (finds_snapshots) feedback_.situations.see_fsync(node, path);
                     faults_.events().fsync(node, path);
                   });
  return player_.play(std::move(round), first, late, stop);
}

void Steering::report_gaps() const {
  const std::vector<std::string> scenarios =
      spec_.chosen_scenarios(planner_ ? checks_recovery_ : spec_.checks_recovery);
  const std::vector<std::string> unplayed = planner_ ? planner_->unplayed() : scenarios;
  if (!unplayed.empty()) {
    const std::size_t all = scenarios.size();
    const auto seconds = static_cast<std::size_t>(
        std::chrono::ceil<std::chrono::seconds>(std::min(spec_.time_limit, run_.now())).count());
    // With a tenth to spare, rounded up to ten seconds.
    const std::size_t needed =
        (seconds * all * 11 / 10 / std::max<std::size_t>(all - unplayed.size(), 1) + 9) / 10 * 10;
    const bool ran_out = run_.now() >= spec_.time_limit;
    run_.not_tested(
        {std::to_string(unplayed.size()) + " of " + std::to_string(all) + " scenarios",
         (ran_out ? "there was no time for " : "the run ended before ") + join(unplayed, ", "),
         ran_out ? "--time-limit " + std::to_string(needed) : "", gap_code::scenarios});
  }
  if (const auto failed = planner_ ? planner_->never_completed() : std::vector<std::string>{};
      !failed.empty())
    run_.not_tested({"the last steps of " + join(failed, ", "),
                     "an event did not occur, or a fault could not be applied; see the faults", "",
                     gap_code::scenarios});
  if (const auto skipped = planner_ ? planner_->skipped() : std::vector<std::string>{};
      !skipped.empty())
    run_.not_tested({"scenario " + join(skipped, ", "),
                     "they wait for an event that others waited for in vain", "",
                     gap_code::scenarios});
  if (!omitted_steps_.empty())
    run_.not_tested({"optional steps of scenarios",
                     "this system or cluster does not support " +
                         join(std::vector(omitted_steps_.begin(), omitted_steps_.end()), ", "),
                     ""});
  if (planner_ && !checks_recovery_) {
    const char* why =
        spec_.checks_recovery ? "the system restarts too slowly" : why_no_recovery_check;
    run_.not_tested({"whether each node can form a quorum after a restart", why, ""});
    std::vector<std::string> spared = spec_.chosen_scenarios(true);
    std::erase_if(spared, [&](const std::string& name) { return contains(scenarios, name); });
    if (!spared.empty())
      run_.not_tested({"scenarios that demand a quick recovery", why + (": " + join(spared, ", ")),
                       "", gap_code::slow_recovery});
  }
}

}  // namespace clew
