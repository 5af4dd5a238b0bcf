#include "harness/run/steering.h"

#include <algorithm>
#include <utility>

#include "checkers/oracles/excuses.h"
#include "harness/error.h"
#include "harness/io/atomic_file.h"
#include "harness/run/leader_agreement.h"
#include "harness/run/member_agreement.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"
#include "nemesis/progress_wait.h"
#include "nemesis/schedule/fsync_watch.h"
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
constexpr Nanos quick_start = std::chrono::milliseconds(400);
constexpr Nanos notable_wait = std::chrono::seconds(10);
constexpr int pause_in_percent = 4;  // Of --nemesis-interval, between rounds.
constexpr std::string_view calibration_round = "calibration#";

FaultRecord kill_of_leader(int number, Nanos start) {
  const std::string id = std::string(calibration_round) + std::to_string(number) + "/leader";
  return {.id = id,
          .fault = "kill",
          .target = "leader",
          .planned = start,
          .planned_heal = start + longest_election,
          .until = {.event = "ack", .match = "change", .node = "not-hit:" + id, .count = 20}};
}

Nanos whole_milliseconds(Nanos time) { return std::chrono::ceil<std::chrono::milliseconds>(time); }

}  // namespace

void Steering::start() {
  thread_ = std::jthread([this](const std::stop_token& stop) {
    try {
      steer(stop);
    } catch (const std::exception& e) {
      problems_.push_back(std::string("no more faults were injected: ") + e.what());
    }
  });
}

std::vector<std::string> Steering::stop() {
  if (!thread_.joinable()) return {};
  thread_ = {};
  try {
    if (!played_.empty()) write_file_atomically(setting_.folder / "schedule.toml", played_);
  } catch (const std::exception& e) { problems_.emplace_back(e.what()); }
  return problems_;
}

bool is_calibration(const FaultRecord& fault) {
  return fault.id.starts_with(calibration_round) && fault.applied != never && !fault.verified &&
         fault.healing == never;
}

void Steering::steer(const std::stop_token& stop) {
  const RunSpec& spec = setting_.spec;
  const Calibration calibration = measure(stop);
  if (stop.stop_requested()) return;
  setting_.calibrator.set(calibration);
  const Situations& situations = setting_.situations;
  checks_recovery_ = spec.checks_recovery && calibration.restart < slowest_checked_restart;
  if (checks_recovery_)  // Then await_service() waits for each node that has started.
    setting_.conductor.limit_straggler_wait(std::max(quick_start, 3 * calibration.restart));
  planner_.emplace(RoundPlanner::Setting{
      .scenarios = spec.chosen_scenarios(checks_recovery_),
      .schedule = spec.schedule,
      .seed = spec.seed,
      .nodes = setting_.cluster.nodes().size(),
      .time_scale = calibration.time_scale,
      .election = calibration.election,
      .restart = calibration.restart,
      .tears_writes = setting_.system.promise(true).level != Guaranteed::lost_writes,
      .restart_shortens_log = setting_.system.facts().drops_log_on_restart &&
                              situations.is_observable("snapshot-taken"),
      .times_reached = [&](const std::string& name) { return situations.count(name); },
      .is_observable = [&](const std::string& name) { return situations.is_observable(name); },
      .has_silent_node = [this] { return setting_.service.is_any_starting(setting_.now()); }});
  const std::vector<std::string> omitted = optional_steps([&](const FaultRecord& step) {
    return contains(spec.omitted_steps, step.id) || (!checks_recovery_ && demands_recovery(step));
  });
  // The nodes that the calibration restarted must recover like any other.
  std::vector<FaultRecord> last_round = setting_.conductor.records();
  Nanos round_end = setting_.now();
  while (pause_after(last_round, stop)) {
    if (!await_service(round_end, stop)) return;
    // A node that its leader ignores may have served by redirecting to the previous one.
    if (checks_after(last_round) && !follow_one_leader(stop) &&
        !await_service(setting_.now(), stop))
      return;
    check_recovery(last_round, stop);
    await_member_lists(last_round, stop);
    setting_.after_round();
    sleep_for(setting_.relief.end_recovery(), stop);
    std::vector<FaultRecord> round =
        planner_->next(whole_milliseconds(setting_.now()), spec.time_limit - quiet_at_end);
    if (round.empty()) return;
    omitted_steps_.merge(omit_steps(round, omitted));
    last_round = play(std::move(round), stop);
    round_end = setting_.now();
    planner_->learn(last_round);
    if (stop.stop_requested()) return;
    // More faults could take the majority from a cluster that lacks a member.
    for (const FaultRecord& step : last_round)
      if (step.applied != never && !step.error.empty() && effects_of(step).changes_membership)
        throw HarnessError(step.id + " " + step.error);
    restart_late_majority(calibration, stop);
  }
}

// Only once in a run, as it could also cure a bug.
void Steering::restart_late_majority(const Calibration& calibration, const std::stop_token& stop) {
  if (!checks_recovery_ || restarted_late_majority_ ||
      !setting_.system.facts().restart_cures_late_start)
    return;
  const Nanos now = whole_milliseconds(setting_.now());
  const Nanos usual = std::max<Nanos>(std::chrono::seconds(1), 2 * calibration.restart);
  const std::vector<std::string> late = setting_.service.late_majority(now, usual);
  const auto responds = [&](const std::string& name) {
    return dynamic_cast<HasPrimary&>(setting_.system)
        .leadership(setting_.cluster, setting_.cluster.node(name), Clock::now() + survey_timeout)
        .has_value();
  };
  if (late.empty() || responds(late.front())) return;
  restarted_late_majority_ = true;
  problems_.push_back(join(late, ", ") + " served nothing for over " + format_duration(usual) +
                      " after a restart, and were restarted again at " + format_duration(now) +
                      " (late-start); that may have cured a bug");
  play({{.id = "late-start#1/restart",
         .fault = "kill",
         .target = join(late, "+"),
         .planned = now,
         .planned_heal = now + survey_timeout + 2 * status_interval}},
       stop);
}

bool Steering::checks_after(const std::vector<FaultRecord>& round) const {
  return checks_recovery_ && !has_stalled_ && needs_recovery_check(round);
}

// A recovery check proves progress itself, and counts as part of the pause.
bool Steering::pause_after(const std::vector<FaultRecord>& round, const std::stop_token& stop) {
  if (checks_after(round)) setting_.relief.begin_recovery(setting_.now());
  const Nanos pause = setting_.spec.nemesis_interval * pause_in_percent / 100;
  return checks_after(round) ? setting_.conductor.await_calm(pause - harmless_check, stop, {})
                             : setting_.conductor.await_calm(pause, stop);
}

// The next restart or election would cure a node that is deadlocked or ignores its leader. Left
// alone, it fails the rejoin check at the end. False if it stayed so until then.
bool Steering::await_service(Nanos since, const std::stop_token& stop) {
  if (!checks_recovery_) return true;
  Cluster& cluster = setting_.cluster;
  auto& primary = dynamic_cast<HasPrimary&>(setting_.system);
  for (const std::string& name : setting_.service.silent_since(since)) {
    const Node& node = cluster.node(name);
    if (setting_.service.is_starting(name, setting_.now()) &&
        !primary.leadership(cluster, node, Clock::now() + survey_timeout))
      continue;
    const auto is_excused = [&](const auto& faults) {
      return is_excused_from_serving(name, faults, cluster.nodes().size());
    };
    if (setting_.conductor.inspect(is_excused)) continue;
    const Nanos begin = setting_.now();
    awaits_node_ = true;
    while (contains(setting_.service.silent_since(since), name) &&
           cluster.status(node).life != Life::gone && sleep_for(status_interval, stop)) {}
    awaits_node_ = false;
    if (const Nanos waited = setting_.now() - begin; waited >= notable_wait)
      problems_.push_back(name + " served no reads or no writes for " + format_duration(waited) +
                          " from " + format_duration(begin) +
                          " on; no faults were injected meanwhile");
  }
  return !stop.stop_requested();
}

// In some systems followers never name their leader, so it gives up after a few times.
bool Steering::follow_one_leader(const std::stop_token& stop) {
  if (leader_disputes_ >= 2) return true;
  const bool agree = await_same_leader(setting_.cluster, dynamic_cast<HasPrimary&>(setting_.system),
                                       survey_timeout, Clock::now() + quick_failover, stop);
  leader_disputes_ = agree ? 0 : leader_disputes_ + 1;
  return agree;
}

// The next change or restart would cure a wrong list. Left alone, it fails the check at the end.
void Steering::await_member_lists(const std::vector<FaultRecord>& round,
                                  const std::stop_token& stop) {
  const std::size_t nodes = setting_.cluster.nodes().size();
  const auto must_agree = [nodes](const auto& faults) {
    return must_agree_on_members(faults, nodes);
  };
  if (!must_agree(round) || !setting_.conductor.inspect(must_agree)) return;
  const Nanos begin = setting_.now();
  await_equal_member_lists(setting_.cluster, setting_.system, survey_timeout,
                           Clock::now() + (setting_.spec.time_limit - begin), stop);
  if (const Nanos waited = setting_.now() - begin; waited >= notable_wait)
    problems_.push_back("the nodes listed different members for " + format_duration(waited) +
                        " from " + format_duration(begin) +
                        " on; no faults were injected meanwhile");
}

void Steering::check_recovery(const std::vector<FaultRecord>& round, const std::stop_token& stop) {
  if (!checks_after(round)) return;
  ++recovery_checks_;
  for (const bool is_second : {false, true}) {
    const Nanos start = whole_milliseconds(setting_.now());
    const FaultRecord check =
        play({recovery_check(recovery_checks_, is_second, start)}, stop).front();
    has_stalled_ = setting_.now() >= start + ProgressWait::in_bare_majority;
    // The nodes that were left out for so long have begun an election.
    if (setting_.now() > start + harmless_check && !setting_.conductor.await_calm({}, stop)) return;
    if (check.applied == never || has_stalled_ || stop.stop_requested()) return;
  }
}

Calibration Steering::measure(const std::stop_token& stop) {
  Calibrator& calibrator = setting_.calibrator;
  // The workload's own writes must succeed too, and their cold start is no measure.
  calibrator.await_write_after(Nanos{0});
  while (!calibrator.known() && !calibrator.write_acknowledged())
    if (!sleep_for(status_interval, stop)) return {};
  sleep_for(warm_up, stop);
  calibrator.take_sample(setting_.now());
  sleep_for(sample_time, stop);
  Measured measured = calibrator.take_sample(setting_.now());
  if (calibrate(measured, setting_.spec.rate, setting_.spec.calibrates_rate).rate <
      setting_.spec.rate)
    setting_.relief.enable();
  int samples = 0;
  for (int number = 1; number <= 2 && measured.election + measured.restart < quick_failover;
       ++number) {
    if (!setting_.conductor.await_calm({}, stop)) break;
    const FaultRecord kill =
        play({kill_of_leader(number, whole_milliseconds(setting_.now()))}, stop).front();
    const std::optional<Nanos> acknowledged = calibrator.write_acknowledged();
    if (kill.applied == never || !acknowledged) break;  // Some clusters need every node.
    measured.election += *acknowledged - kill.applied;
    measured.restart += await_restart(kill, stop);
    ++samples;
    if (measured.election < unscaled_election) break;
  }
  measured.election /= std::max(samples, 1);
  measured.restart /= std::max(samples, 1);
  return calibrate(measured, setting_.spec.rate, setting_.spec.calibrates_rate);
}

// Zero if the node never reports: then it says nothing about the system's speed.
Nanos Steering::await_restart(const FaultRecord& kill, const std::stop_token& stop) const {
  auto& primary = dynamic_cast<HasPrimary&>(setting_.system);
  const std::string server = nodes_hit(kill.hit).at(0);
  const Node& node = setting_.cluster.node(server.substr(0, server.find('/')));
  while (kill.healing != never && setting_.now() < kill.healing + longest_restart) {
    if (primary.leadership(setting_.cluster, node, Clock::now() + status_timeout))
      return setting_.now() - kill.healing;
    if (!sleep_for(status_interval, stop)) break;
  }
  return {};
}

std::vector<FaultRecord> Steering::play(std::vector<FaultRecord> round,
                                        const std::stop_token& stop) {
  Cluster& cluster = setting_.cluster;
  const bool lossy_disks = cluster.disk(cluster.nodes().front()) != nullptr;
  if (!lossy_disks) spare_disks(round);
  if (!setting_.large_values) spare_large_values(round);
  give_up_impossible_parameters(round, cluster, setting_.system);
  played_ += (played_.empty() ? "" : "\n") + schedule_to_toml(round);
  // So that a run that is killed can be replayed. Ever more rarely, as the file grows.
  if (const Nanos now = setting_.now(); now >= next_save_) {
    write_file_atomically(setting_.folder / "schedule.toml", played_);
    next_save_ = now + now / 20;
  }
  // It slows every fsync down, so it is used only in the rounds that wait for one.
  std::optional<FsyncWatch> fsyncs;
  const bool finds_snapshots = !setting_.situations.logs_snapshots();
  const bool waits = std::ranges::any_of(round, [&](const FaultRecord& step) {
    return step.on.event == "fsync" || (finds_snapshots && step.on.match == "snapshot-taken");
  });
  if (lossy_disks && waits)
    fsyncs.emplace(cluster,
                   [this, finds_snapshots](const std::string& node, const std::string& path) {
                     if (finds_snapshots) setting_.situations.see_fsync(node, path);
                     setting_.conductor.events().fsync(node, path);
                   });
  return setting_.conductor.play_round(std::move(round), stop);
}

std::vector<Untested> Steering::untested() const {
  const RunSpec& spec = setting_.spec;
  std::vector<Untested> gaps;
  const std::vector<std::string> scenarios =
      spec.chosen_scenarios(planner_ ? checks_recovery_ : spec.checks_recovery);
  const std::vector<std::string> unplayed = planner_ ? planner_->unplayed() : scenarios;
  if (!unplayed.empty()) {
    const std::size_t all = scenarios.size();
    const auto seconds = static_cast<std::size_t>(
        std::chrono::ceil<std::chrono::seconds>(std::min(spec.time_limit, setting_.now())).count());
    // With a tenth to spare, rounded up to ten seconds.
    const std::size_t needed =
        (seconds * all * 11 / 10 / std::max<std::size_t>(all - unplayed.size(), 1) + 9) / 10 * 10;
    const bool ran_out = setting_.now() >= spec.time_limit;
    gaps.push_back(
        {std::to_string(unplayed.size()) + " of " + std::to_string(all) + " scenarios",
         (ran_out ? "there was no time for " : "the run ended before ") + join(unplayed, ", "),
         ran_out ? "--time-limit " + std::to_string(needed) : "", gap_code::scenarios});
  }
  if (const auto failed = planner_ ? planner_->never_completed() : std::vector<std::string>{};
      !failed.empty())
    gaps.push_back({"the last steps of " + join(failed, ", "),
                    "an event did not occur, or a fault could not be applied; see the faults", "",
                    gap_code::scenarios});
  if (restarted_late_majority_)
    gaps.push_back({"whether a majority that hangs after a restart recovers by itself",
                    "it was restarted again (late-start)", "--nemesis kill:majority"});
  if (!omitted_steps_.empty())
    gaps.push_back({"optional steps of scenarios",
                    "this system or cluster does not support " +
                        join(std::vector(omitted_steps_.begin(), omitted_steps_.end()), ", "),
                    ""});
  if (planner_ && !checks_recovery_) {
    const char* why =
        spec.checks_recovery ? "the system restarts too slowly" : why_no_recovery_check;
    gaps.push_back({"whether each node can form a quorum after a restart", why, ""});
    std::vector<std::string> spared = spec.chosen_scenarios(true);
    std::erase_if(spared, [&](const std::string& name) { return contains(scenarios, name); });
    if (!spared.empty())
      gaps.push_back({"scenarios that demand a quick recovery", why + (": " + join(spared, ", ")),
                      "", gap_code::slow_recovery});
  }
  return gaps;
}

}  // namespace clew
