#include "harness/run/run.h"

#include <algorithm>
#include <atomic>
#include <csignal>
#include <memory>
#include <mutex>
#include <optional>
#include <utility>

#include "checkers/oracles/crashes.h"
#include "checkers/oracles/progress.h"
#include "checkers/oracles/replica_reads.h"
#include "checkers/oracles/server_health.h"
#include "harness/error.h"
#include "harness/nemesis.h"
#include "harness/routine_values.h"
#include "harness/run/baseline.h"
#include "harness/run/bounded_stream.h"
#include "harness/run/clean_up.h"
#include "harness/run/concessions.h"
#include "harness/run/cpu_wait_watch.h"
#include "harness/run/crash_state_check.h"
#include "harness/run/exit_watch.h"
#include "harness/run/final_checks.h"
#include "harness/run/final_read_phase.h"
#include "harness/run/gaps.h"
#include "harness/run/keepalive_stalls.h"
#include "harness/run/live_judge.h"
#include "harness/run/load_phase.h"
#include "harness/run/load_relief.h"
#include "harness/run/manual_recovery.h"
#include "harness/run/message_watch.h"
#include "harness/run/raft_message_check.h"
#include "harness/run/recorder.h"
#include "harness/run/recovery.h"
#include "harness/run/replicas.h"
#include "harness/run/runner.h"
#include "harness/run/seat_asker.h"
#include "harness/run/server_logs.h"
#include "harness/run/server_settings.h"
#include "harness/run/setup.h"
#include "harness/run/steering.h"
#include "harness/secrets/redact.h"
#include "harness/store/coverage_file.h"
#include "harness/store/failed_trial.h"
#include "harness/store/phases.h"
#include "harness/store/raft_check_file.h"
#include "harness/util/program_name.h"
#include "harness/verbs.h"
#include "nemesis/schedule/conductor.h"
#include "nemesis/schedule/fsync_watch.h"
#include "nemesis/schedule/journal.h"
#include "nemesis/schedule/leader_watch.h"
#include "nemesis/schedule/plan.h"
#include "workloads/families.h"

namespace clew {
namespace {

constexpr auto start_patience = std::chrono::seconds(60);  // Five Javas on a busy machine.
constexpr auto setup_patience = std::chrono::seconds(20);
constexpr Nanos time_for_crash_states = std::chrono::seconds(5);

// "applied", "healed" ...; empty of one that is planned only: nothing happened yet.
std::string state_of(const FaultRecord& fault) {
  if (!fault.error.empty()) return "error";
  if (fault.healed != never) return "healed";
  if (fault.verified) return "verified";
  return fault.applied != never ? "applied" : "";
}

// A fault as the history tells it.
void record_fault(Recorder& recorder, const FaultRecord& fault) {
  const std::string state = state_of(fault);
  if (state.empty()) return;
  Op op{.time = recorder.now(),
        .process = nemesis_process,
        .kind = Kind::info,
        .f = fault.fault,
        .value = Value::object(
            {{"id", fault.id}, {"state", state}, {"target", fault.target}, {"hit", fault.hit}})};
  recorder.complete(op);
}

// One run, and its steps in the order in which they are taken.
class Run {
 public:
  Run(const RunSpec& plan, Cluster& cluster, System& system, Workload& workload,
      const std::filesystem::path& folder, Observer& observer, const std::stop_token& stop)
      : plan_(plan),
        cluster_(cluster),
        system_(system),
        workload_(workload),
        verbs_(workload.verbs()),
        folder_(folder),
        observer_(observer),
        stop_(stop),
        calibrator_(plan.rate, plan.calibrates_timeouts, plan.calibration, plan.burst_gap) {
    if (plan.calibration && plan.calibration->rate < plan.rate) relief_.enable();
  }

  Recorded all() {
    if (const std::string why = why_impossible(plan_, cluster_, system_); !why.empty())
      throw EnvironmentError(why);
    large_values_ = workload_.allow_large(system_.largest_value());
    const std::size_t routine_value = system_.facts().largest_routine_value;
    if (auto* writing = dynamic_cast<WritesRoutineValues*>(&workload_);
        writing != nullptr && routine_value > 0)
      writing->limit_routine_values(routine_value);
    out_.warnings = plan_.warnings;
    if (plan_.checks_raft_messages && RaftMessageCheck::can_watch(cluster_))
      raft_messages_.emplace(cluster_);
    if (std::ranges::any_of(plan_.schedule, waits_for_message)) messages_.emplace(cluster_);
    start_cluster();
    const RestartSettings settings(plan_, system_, folder_);
    clean_up_.emplace(cluster_, system_, plan_.time_limit,
                      [this](const std::string& text) { observer_.phase(text); });
    record();
    return std::move(out_);
  }

 private:
  void start_cluster() try {
    const bool runs_already = system_.services(cluster_, cluster_.nodes().front()).empty();
    observer_.phase(runs_already ? "connecting to the cluster" : "starting the cluster");
    for (const Node& node : cluster_.nodes())
      if (Disk* disk = cluster_.disk(node)) disk->follow(plan_.disk_model);
    for (const Node& node : cluster_.nodes()) system_.start(cluster_, node);
    system_.await_ready(cluster_, Clock::now() + start_patience);
    await_baseline({.cluster = cluster_,
                    .system = system_,
                    .operations = client_operations(),
                    .concurrency = plan_.concurrency,
                    .op_timeout = plan_.op_timeout},
                   stop_);
    // What is tested is the load, not a power cut in the middle of an installation.
    for (const Node& node : cluster_.nodes())
      if (Disk* disk = cluster_.disk(node)) disk->flush();
  } catch (const FailedTrial& trial) {
    failed_trial_ = true;
    ending_ = RunEnding::fail_fast;
    write_failed_trial(folder_, redacted(trial.what()));
  }

  std::vector<std::string> client_operations() const {
    if (const auto* translating = dynamic_cast<const TranslatesVerbs*>(&workload_))
      return translating->client_operations();
    std::vector<std::string> names;
    names.reserve(verbs_.size());
    for (const Verb& verb : verbs_) names.push_back(verb.name);
    return names;
  }

  bool is_steered() const { return !plan_.scenarios.empty(); }
  bool is_calibrated() const { return is_steered() || plan_.calibration; }  // Also its replay.

  void save_coverage(const Situations& situations, std::vector<Untested> untested) try {
    write_coverage_file(folder_, {{situations.all(), std::move(untested)}, calibrator_.known()});
  } catch (const EnvironmentError&) { coverage_lost_ = true; }

  std::vector<Untested> untested(const Steering& steering, const Situations& situations,
                                 const CrashStateCheck& crashes) const {
    std::vector<Untested> all = is_steered() ? steering.untested() : std::vector<Untested>{};
    for (const auto& more : {plan_.untested, coverage_gaps(plan_, system_, situations, out_.faults),
                             system_.untested(), crashes.untested(),
                             concession_gaps(plan_, out_.faults, shortens_keepalives_)})
      all.insert(all.end(), more.begin(), more.end());
    return all;
  }

  void record() {
    // Before the history, which would pass for that of an older version without it.
    phases_.emplace(folder_ / phases_file);
    Conductor* nemesis = nullptr;
    std::atomic<Replicas*> examiner = nullptr;
    LiveJudge judge(streams(),
                    [&](const Stream::Violation& violation) { alarm(*nemesis, violation); });
    out_.zero = std::chrono::system_clock::now().time_since_epoch();
    const Deadline zero = Clock::now();
    std::vector<std::string> names;
    for (const Node& node : cluster_.nodes()) names.push_back(node.name);
    Situations situations(
        names, system_.facts().log_patterns, [zero] { return Clock::now() - zero; },
        [&](const std::string& name, const std::string& node) {
          nemesis->events().reached(name, node);
        });
    Recorder recorder(folder_ / "history.jsonl", zero, [&](const Op& op) {
      judge.see(op);
      if (is_steered() || !plan_.schedule.empty()) service_.see(op);
      const bool is_write = op.process >= 0 && changes(verbs_, op.f);
      if (is_write) {
        situations.see_write(op);
        writes_.see(op);
        if (op.kind == Kind::ok) acknowledgements_.see(op.node, op.time);
      }
      nemesis->events().told(op, is_write && op.kind == Kind::ok);
      if (Replicas* replicas = examiner) replicas->see(op);
      observer_.operation(op);
    });
    Runner runner(seats(), recorder,
                  {.seed = plan_.seed,
                   .op_timeout = plan_.op_timeout,
                   .asks = faults_ask_clients(),
                   .keeps_clients = workload_.needs_sessions()});
    SeatAsker asker(runner, system_, cluster_, writes_, service_, zero);
    observer_.recording([&] {
      const RunCounts& counts = runner.counts();
      return RunState{.elapsed = recorder.now(),
                      .ok = counts.ok,
                      .fail = counts.fail,
                      .info = counts.info,
                      .judged = judge.sentence()};
    });
    // However this ends: it may be asked by a thread of the observer's own.
    const std::unique_ptr<Observer, void (*)(Observer*)> end_recording(
        &observer_, [](Observer* observer) { observer->recording({}); });
    const auto burst = [&] {
      if (calibrator_.bursts().see_change(recorder.now())) runner.end_waits();
    };
    Journal journal(folder_ / "schedule.jsonl");
    ExitWatch exits(cluster_, folder_, [&] { return recorder.now(); });
    Conductor conductor(
        {.cluster = cluster_,
         .system = system_,
         .asker = &asker,
         .on_join = [&](const Node& node) { relief_.see_start(node.name, recorder.now()); }},
        is_steered() ? std::vector<FaultRecord>{} : plan_.schedule, journal,
        [&] { return recorder.now(); }, plan_.seed,
        [&](const FaultRecord& fault) {
          record_fault(recorder, fault);
          situations.see(fault);
          relief_.see(fault);
          if (fault.applied != never && fault.healed == never) burst();
          service_.see(fault);
          if (is_calibration(fault)) calibrator_.await_write_after(fault.applied);
          if (Replicas* replicas = examiner) replicas->see(fault);
          observer_.fault(fault);
        });
    nemesis = &conductor;
    conductor.events().on_recovery([&] {
      runner.end_backoff();
      burst();
    });
    Replicas replicas({.arena = {.cluster = cluster_, .system = system_, .asker = &asker},
                       .verbs = verbs_,
                       .folder = folder_,
                       .now = [&] { return recorder.now(); },
                       .test_faults = [&](const auto& test) { return conductor.inspect(test); },
                       .on_divergence = [&] { fail_fast(conductor); },
                       .waivers = plan_.waivers});
    examiner = &replicas;
    // After an exception the conductor still heals, and reports it, when `replicas` is gone.
    const std::unique_ptr<std::atomic<Replicas*>, void (*)(std::atomic<Replicas*>*)> forget(
        &examiner, [](std::atomic<Replicas*>* pointer) { *pointer = nullptr; });
    LeaderWatch leaders(
        cluster_, system_, [&] { return recorder.now(); },
        [&](const LeaderSpan& span) {
          conductor.events().leader(span);
          situations.see(span);
          replicas.see(span);
          observer_.leader(span);
        });
    const CpuWaitWatch waits(folder_ / "cpu-wait.jsonl", [&] { return recorder.now(); });
    const std::unique_ptr<LogWatch> logs = watch_server_logs(
        {.cluster = cluster_,
         .system = system_,
         .conductor = conductor,
         .situations = situations,
         .folder = folder_,
         .hears_elections = is_steered() || plan_.burst_gap,
         .now = [&] { return recorder.now(); },
         .on_violation = plan_.fail_fast ? [&] { fail_fast(conductor); } : std::function<void()>{},
         .waivers = plan_.waivers});
    const std::jthread exit_polling = exits.poll([&](const ServerExit& exit) {
      const auto explain = [&](const auto& faults) {
        return is_explained(exit, faults) || !is_inexcusable_panic(exit.node, exit.time, faults);
      };
      if (is_crash(exit) && !plan_.waivers.waive(crashed_anomaly, exit.ending) &&
          !conductor.inspect(explain))
        fail_fast(conductor);
    });
    const auto sends = messages_ ? messages_->report_to(conductor.events(), zero) : nullptr;
    std::optional<FsyncWatch> fsyncs;
    if (conductor.events().wants_fsyncs())
      fsyncs.emplace(cluster_, [&](const std::string& node, const std::string& path) {
        conductor.events().fsync(node, path);
      });
    // The judge's alarm needs the conductor: it is silenced before that is gone.
    const std::unique_ptr<LiveJudge, void (*)(LiveJudge*)> mute(
        &judge, [](LiveJudge* judging) { judging->finish(); });
    Steering steering({.spec = plan_,
                       .cluster = cluster_,
                       .system = system_,
                       .conductor = conductor,
                       .situations = situations,
                       .calibrator = calibrator_,
                       .relief = relief_,
                       .service = service_,
                       .now = [&] { return recorder.now(); },
                       .folder = folder_,
                       .large_values = large_values_,
                       .after_round = [&] { save_coverage(situations, {}); }});
    CrashStateCheck crashes(
        {.cluster = cluster_,
         .system = system_,
         .folder = folder_,
         .seed = plan_.seed,
         .zero = zero,
         .test_faults = [&](const auto& test) { return conductor.inspect(test); },
         .on_violation = [&] { fail_fast(conductor); },
         .waivers = plan_.waivers,
         .acknowledgements = acknowledgements_});
    if (!failed_trial_ && plan_.checks_crash_states) crashes.start(is_calibrated());
    const RaftMessageCheck::Setting raft{.folder = folder_,
                                         .zero = zero,
                                         .faults = [&] { return conductor.records(); },
                                         .on_violation = [&] { raft_alarm(conductor); }};
    std::jthread raft_polling = raft_messages_ ? raft_messages_->poll(raft) : std::jthread{};
    if (!failed_trial_) play(conductor, steering, runner, recorder, replicas);
    runner.close_clients();
    raft_polling = {};
    if (std::string rest = clean_up_->run(); !rest.empty())
      out_.warnings.push_back(std::move(rest));
    const Nanos extra = std::min(plan_.time_limit / 12, time_for_crash_states);
    // After a slow recovery it has had that time already.
    crashes.finish(std::min(Clock::now(), zero + plan_.time_limit + extra) + extra,
                   ended_early() ? end_load_.get_token() : stop_);
    out_.leaders = leaders.stop();
    out_.faults = conductor.records();
    for (std::string& exit : exits.warnings(out_.faults)) out_.warnings.push_back(std::move(exit));
    coverage_lost_ = false;
    save_coverage(situations, untested(steering, situations, crashes));
    if (coverage_lost_) out_.warnings.emplace_back("coverage.json could not be written");
    recorder.finish();
    need_machines();
    exits.need_all_recorded();
    crashes.need_all_recorded();
    if (raft_messages_) raft_messages_->finish(raft);
    judge.finish();
    if (!judge.trouble().empty())
      out_.warnings.push_back("the live check ended early: " + judge.trouble());
    out_.violation = judge.violation().has_value() || frozen_ || failed_trial_;
    for (std::string& warning : out_.warnings) warning = redacted(warning);  // Some quote logs.
    phases_->end({.ending = ending_, .events = recorder.events(), .warnings = out_.warnings},
                 recorder.now());
  }

  // Set-up, load with faults, healing, final reads.
  void play(Conductor& conductor, Steering& steering, Runner& runner, Recorder& recorder,
            Replicas& replicas) {
    if (Gen setup = workload_.setup()) {
      observer_.phase("set-up");
      set_up(runner, recorder, std::move(setup), setup_patience, stop_);
    }
    observer_.phase("load");
    phases_->begin(RunPhase::load, recorder.now());
    conductor.start();
    if (is_steered()) steering.start();
    std::jthread keepalives;
    if (is_calibrated())
      keepalives = shorten_keepalive_stalls(cluster_, service_, [&] { return recorder.now(); });
    shortens_keepalives_ = keepalives.joinable();
    load_ = workload_.load();
    LoadPhase load({.spec = plan_,
                    .load = *load_,
                    .runner = runner,
                    .conductor = conductor,
                    .writes = writes_,
                    .now = [&] { return recorder.now(); },
                    .outlasts_outages =
                        is_calibrated() && dynamic_cast<HasManualRecovery*>(&system_) == nullptr});
    run_load(load, [&] { return conductor.is_in_overtime() || steering.awaits_node(); });
    {
      const std::lock_guard lock(freezing_);
      load_over_ = true;
    }
    replicas.stop();
    if (ended_early() && !machine_lost_) keep_data();
    observer_.phase("healing");
    // Not after a failed write: the last phase says where the history ends.
    if (!recorder.failed()) phases_->begin(RunPhase::healing, recorder.now());
    for (const std::string& problem : steering.stop()) out_.warnings.push_back(problem);
    const std::vector<std::string> repairs = conductor.stop_and_heal();
    out_.warnings.insert(out_.warnings.end(), repairs.begin(), repairs.end());
    if (ended_early()) ending_ = RunEnding::fail_fast;
    if (recorder.failed() || ended_early()) return;
    ManualRecovery person(cluster_, system_);
    bool alive = stop_.stop_requested() || !load.needs_write();
    if (!alive) {
      observer_.phase("waiting for a change to succeed");
      alive = load.await_write(!repairs.empty(), stop_);
    }
    const bool recovered = alive && !stop_.stop_requested() && recovers(conductor);
    for (std::string& help : person.stop()) out_.warnings.push_back(std::move(help));
    final_reads(runner, recorder, alive);
    if (recovered)
      FinalChecks{.cluster = cluster_,
                  .system = system_,
                  .conductor = conductor,
                  .replicas = replicas,
                  .observer = observer_,
                  .phases = *phases_,
                  .folder = folder_,
                  .calibration = calibrator_.known(),
                  .now = [&] { return recorder.now(); },
                  .recovers = [&] { return recovers(conductor); },
                  .stop = stop_,
                  .warnings = out_.warnings}
          .run();
    if (stop_.stop_requested()) ending_ = RunEnding::interrupted;
  }

  // A server whose machine or disk went away failed by our doing, not by that of a fault.
  void need_machines() const try {
    for (const Node& node : cluster_.nodes()) {
      (void)cluster_.machine(node).services();
      if (Disk* disk = cluster_.disk(node)) disk->counts();
    }
  } catch (const EnvironmentError& e) {
    throw EnvironmentError(std::string(e.what()) + "; what was recorded up to the end is kept: " +
                           std::string(program_name()) + " check " + folder_.string());
  }

  std::vector<std::unique_ptr<Stream>> streams() const {
    std::vector<std::unique_ptr<Stream>> out;
    // The stream of transactions is bounded by itself: they have no Op::key.
    for (auto& checker : workload_.checkers())
      if (checker->stream())
        out.push_back(with_bounded_keys([checker = std::shared_ptr<Checker>(std::move(checker))] {
          return checker->stream();
        }));
    return out;
  }

  bool faults_ask_clients() const {
    return std::any_of(plan_.schedule.begin(), plan_.schedule.end(),
                       [](const FaultRecord& entry) { return make_fault(entry)->asks_clients(); });
  }

  // On the judge's thread.
  void alarm(Conductor& conductor, const Stream::Violation& violation) {
    observer_.violation(violation);
    if (!plan_.waivers.may_waive_history()) fail_fast(conductor);
  }

  void raft_alarm(Conductor& conductor) {
    const std::optional<RaftCheck> check = read_raft_check(folder_);
    if (!check || !check->violation || !plan_.waivers.waive(check->violation->anomaly))
      fail_fast(conductor);
  }

  // From any thread. Not after the load: nobody would wake the servers again.
  void fail_fast(Conductor& conductor) {
    const std::lock_guard lock(freezing_);
    if (!plan_.fail_fast || load_over_ || std::exchange(frozen_, true)) return;
    conductor.freeze();
    for (const Node& node : cluster_.nodes()) {
      try {
        cluster_.signal(node, SIGSTOP);
      } catch (const EnvironmentError&) {}  // It is down: nothing there to freeze.
    }
    end_load_.request_stop();
  }

  bool ended_early() const { return end_load_.stop_requested() && !stop_.stop_requested(); }

  // The servers are stopped where they were: their files are as the violation left them.
  void keep_data() {
    observer_.phase("keeping the nodes' data");
    for (const Node& node : cluster_.nodes()) {
      const auto to = folder_ / "nodes" / node.name / "data-at-violation";
      try {
        cluster_.machine(node).fetch("data", to);
      } catch (const EnvironmentError& e) {
        out_.warnings.push_back("the data of " + node.name + " could not be kept: " + e.what());
      }
    }
    out_.warnings.emplace_back(
        "ended at the first violation (--fail-fast): the servers were stopped at once; their data "
        "is in nodes/*/data-at-violation");
  }

  std::vector<Seat> seats() {
    std::vector<Seat> seats;
    const auto nodes = cluster_.nodes();
    for (int w = 0; w < plan_.concurrency; ++w) {
      const Node& node = nodes[static_cast<std::size_t>(w) % nodes.size()];
      seats.push_back({.node = node.name, .connect = [this, &node] {
                         std::unique_ptr<Client> client = system_.connect(cluster_, node);
                         if (client && plan_.lifts_read_timeout) client->lift_read_timeout();
                         return workload_.adapt(std::move(client));
                       }});
    }
    return seats;
  }

  void run_load(LoadPhase& load, const std::function<bool()>& is_stalled) {
    const std::stop_callback interrupted(stop_, [this] { end_load_.request_stop(); });
    const std::jthread watch([this](const std::stop_token& stop) { watch_machines(stop); });
    load.run(paced(borrow(*load_)), end_load_.get_token());
    load.outlast(is_stalled, end_load_.get_token());
  }

  Gen paced(Gen load) {
    if (is_calibrated() || plan_.burst_gap)
      return relief_.apply_to(calibrator_.pace(std::move(load), verbs_));
    return plan_.rate > 0 ? stagger(plan_.rate, std::move(load)) : std::move(load);
  }

  // One that is gone ends the load: need_machines() will tell, and no verdict could come of it.
  void watch_machines(const std::stop_token& stop) try {
    while (sleep_for(std::chrono::seconds(1), stop))
      for (const Node& node : cluster_.nodes()) (void)cluster_.machine(node).services();
  } catch (const EnvironmentError&) {
    machine_lost_ = true;
    end_load_.request_stop();
  }

  // One that does not recover is a finding of its own, and no reason to judge less of what was
  // recorded.
  bool recovers(const Conductor& conductor) {
    const std::string why = await_recovery(cluster_, system_, conductor.records(), stop_);
    if (!why.empty())
      out_.warnings.push_back("the cluster did not recover after everything was healed: " + why);
    return why.empty();
  }

  // What survived. Where one node has not recovered the others can still serve the reads; of a dead
  // cluster only the phase is recorded, so that its keys count as unread.
  void final_reads(Runner& runner, Recorder& recorder, bool alive) {
    if (stop_.stop_requested()) return;
    Gen reads = workload_.final_reads();
    if (!reads) return;
    phases_->begin(RunPhase::final_reads, recorder.now());
    if (!alive) return;
    observer_.phase("final reads");
    run_final_reads(std::move(reads), workload_, plan_, runner, recorder, stop_);
  }

  const RunSpec& plan_;
  Cluster& cluster_;
  System& system_;
  Workload& workload_;
  const std::vector<Verb> verbs_;
  const std::filesystem::path folder_;
  Observer& observer_;
  const std::stop_token stop_;
  Calibrator calibrator_;
  LoadRelief relief_;
  bool large_values_ = false, coverage_lost_ = false, failed_trial_ = false;
  bool shortens_keepalives_ = false;
  std::stop_source end_load_;
  std::mutex freezing_;  // Guards the next two.
  bool load_over_ = false, frozen_ = false;
  std::atomic<bool> machine_lost_{false};
  WriteProgress writes_;
  Acknowledgements acknowledgements_;
  // Only registers are sure to be read and written through every node all the time.
  NodeService service_{has_registers(verbs_) ? verbs_ : std::vector<Verb>{},
                       system_.facts().slowest_start};
  Gen load_{};  // Goes on where the run needs more of it.
  std::optional<RaftMessageCheck> raft_messages_{};
  std::optional<MessageWatch> messages_{};
  std::optional<CleanUp> clean_up_{};
  std::optional<PhaseJournal> phases_{};
  RunEnding ending_ = RunEnding::complete;
  Recorded out_;
};

}  // namespace

std::string why_impossible(const RunSpec& plan, const Cluster& cluster, const System& system) {
  for (const FaultRecord& entry : plan.schedule)
    if (const std::string why = why_impossible(entry, cluster, system); !why.empty()) return why;
  return {};
}

Recorded run(const RunSpec& plan, Cluster& cluster, System& system, Workload& workload,
             const std::filesystem::path& folder, Observer& observer, const std::stop_token& stop) {
  return Run(plan, cluster, system, workload, folder, observer, stop).all();
}

}  // namespace clew
