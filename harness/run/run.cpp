#include "harness/run/run.h"

#include <algorithm>
#include <atomic>
#include <csignal>
#include <memory>
#include <mutex>
#include <optional>
#include <utility>

#include "harness/capabilities/routine_values.h"
#include "harness/checks/check.h"
#include "harness/error.h"
#include "harness/fault_effects.h"
#include "harness/io/atomic_file.h"
#include "harness/nemesis.h"
#include "harness/regex.h"
#include "harness/roles.h"
#include "harness/run/baseline.h"
#include "harness/run/bounded_stream.h"
#include "harness/run/child_crash_watch.h"
#include "harness/run/clean_up.h"
#include "harness/run/concessions.h"
#include "harness/run/crashed_servers.h"
#include "harness/run/disk_refusals.h"
#include "harness/run/final_read_phase.h"
#include "harness/run/gaps.h"
#include "harness/run/keepalive_stalls.h"
#include "harness/run/kept_data.h"
#include "harness/run/live_groups.h"
#include "harness/run/live_judge.h"
#include "harness/run/live_oracles.h"
#include "harness/run/load_controller.h"
#include "harness/run/load_phase.h"
#include "harness/run/manual_recovery.h"
#include "harness/run/message_watch.h"
#include "harness/run/private_tmp_hint.h"
#include "harness/run/recorder.h"
#include "harness/run/recovery.h"
#include "harness/run/restarter.h"
#include "harness/run/run_stream.h"
#include "harness/run/runner.h"
#include "harness/run/seat_asker.h"
#include "harness/run/server_settings.h"
#include "harness/run/setup.h"
#include "harness/run/spared_files.h"
#include "harness/run/stack_dumps.h"
#include "harness/run/stall_watch.h"
#include "harness/run/start_faults.h"
#include "harness/run/steering.h"
#include "harness/run/survivors.h"
#include "harness/run/undecided_checks.h"
#include "harness/run/watchers.h"
#include "harness/secrets/redact.h"
#include "harness/start_limit.h"
#include "harness/store/coverage_file.h"
#include "harness/store/failed_trial.h"
#include "harness/store/roster_journals.h"
#include "harness/store/run_journals.h"
#include "harness/util/interruptible_waits.h"
#include "harness/util/program_name.h"
#include "harness/util/text.h"
#include "harness/verbs.h"
#include "nemesis/executor/moment_watch.h"
#include "nemesis/schedule/plan.h"
#include "nemesis/schedule/varied_triggers.h"
#include "workloads/families.h"
#include "workloads/optional_cas.h"
#include "workloads/reaches_groups.h"
#include "workloads/reads_after_crashes.h"

namespace clew {
namespace {

constexpr auto setup_patience = std::chrono::seconds(20);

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

// One run: it advances through the phases, and publishes what happens.
class Run final : LiveRun, Subscriber {
 public:
  Run(const RunSpec& plan, Cluster& cluster, System& system, Workload& workload,
      const std::filesystem::path& folder, Observer& observer, const std::stop_token& stop)
      : LiveRun({cluster, system, workload.verbs(), folder, plan.seed, plan.time_limit,
                 plan.waivers, plan.is_steered(), plan.fail_fast, stop}),
        plan_(plan),
        workload_(workload),
        observer_(observer) {}

  // After an exception too, the faults are healed before their subscribers go.
  ~Run() override {
    if (asker_) observer_.recording({});
    end_fail_fast();
    if (judge_) judge_->finish();
    if (steering_) steering_->stop();
    stalls_.stop();
    try {
      if (needs_healing_) faults_->heal_all();
    } catch (const std::exception&) {}  // A machine is lost. The first error is the one to report.
    stream_.close();
  }

  Recorded all() {
    prepare();
    start_cluster();
    start_recording();
    if (!not_formed_.empty()) report(Incident::Kind::not_formed, not_formed_);
    if (!failed_start_) play();
    finish();
    return std::move(out_);
  }

 private:
  // ---- Phases ----

  void prepare() {
    if (const std::string why = why_impossible(plan_, cluster_, system_); !why.empty())
      throw EnvironmentError(why);
    workload_.allow_large(system_.largest_value());
    const std::size_t routine_value = system_.facts().largest_routine_value;
    if (auto* writing = dynamic_cast<WritesRoutineValues*>(&workload_);
        writing != nullptr && routine_value > 0)
      writing->limit_routine_values(routine_value);
    if (auto* flexible = dynamic_cast<HasOptionalCas*>(&workload_);
        flexible != nullptr && !contains(system_.speaks(), "cas"))
      flexible->leave_out_cas();
    for (const std::string& warning : plan_.warnings) warn(warning);
    stream_.subscribe(*this);
    stream_.subscribe(feedback_);
    if (has_groups(system_))
      stream_.subscribe(groups_.emplace(
          live(), feedback_.service,
          LiveGroups::Options{.chooses_keys = dynamic_cast<ReachesGroups*>(&workload_) != nullptr &&
                                              dynamic_cast<HasPrimary&>(system_).maps_keys(),
                              .only_group = group_in_settings(plan_.server_settings)}));
    stream_.subscribe(stalls_);
    stream_.subscribe(crashes_);
    stream_.subscribe(survivors_);
    stream_.subscribe(
        *probes_.emplace_back(std::make_unique<UndecidedChecks>(live(), plan_.names_api_checks)));
    if (auto* seeing = dynamic_cast<SeesChildCrashes*>(&cluster_))
      probes_.push_back(std::make_unique<ChildCrashWatch>(live(), *seeing));
    if (plan_.described && plan_.uses_lossy_disks() && !cluster_.is_existing())
      stream_.subscribe(*probes_.emplace_back(std::make_unique<SparedFiles>(live())));
    each_check([&](const std::string& name, const Check& check) {
      if (check.option() && !contains(plan_.optional_checks, name)) return;
      if (auto probe = check.probe(*this))
        stream_.subscribe(*probes_.emplace_back(std::move(probe)));
    });
    const auto needs_messages = [](const FaultRecord& step) {
      return waits_for_message(step) || observes_moments(step);
    };
    if (cluster_.why_not(Need::single_connections).empty() &&
        (plan_.generates_rounds() || std::ranges::any_of(plan_.schedule, needs_messages) ||
         std::ranges::any_of(plan_.first_start, needs_messages)))
      messages_.emplace(cluster_);
  }

  void start_cluster() try {
    const bool runs_already = system_.services(cluster_, cluster_.nodes().front()).empty();
    observer_.phase(runs_already ? "connecting to the cluster" : "starting the cluster");
    for (const Node& node : cluster_.nodes())
      if (Disk* disk = cluster_.disk(node)) disk->follow(plan_.disk_model);
    const Deadline began = Clock::now();
    const std::jthread slow_start = lift_handicaps_of_slow_start(cluster_);
    const Nanos start_patience = start_limit(system_.facts(), plan_.op_timeout);
    system_.allow_response_time(plan_.op_timeout);
    const Restarter restarter(cluster_, system_);
    const auto start = [&] {
      const InterruptibleWaits waits(stop_);
      for (const Node& node : cluster_.nodes()) system_.start(cluster_, node);
      system_.await_ready(cluster_, Clock::now() + start_patience);
    };
    if (plan_.first_start.empty()) {
      start();
    } else if (!first_start_.emplace(live(), plan_.first_start, messages_ ? &*messages_ : nullptr)
                    .play(start)) {
      return skip_load();
    }
    const Nanos start_time = Clock::now() - began;
    slow_restart_ = slow_restart_time(system_, start_time);
    baseline_ = await_baseline({.cluster = cluster_,
                                .system = system_,
                                .operations = client_operations(),
                                .concurrency = plan_.concurrency,
                                .op_timeout = plan_.op_timeout,
                                .patience = start_patience,
                                .is_toml_system = plan_.described},
                               stop_);
    Roster roster = roster_after(baseline_, system_, start_time);
    add_roles(roster, system_, cluster_);
    feedback_.service.add(roster);
    record(roster_journal, roster);
    if (groups_) groups_->discover();
    // What is tested is the load, not a power cut in the middle of an installation.
    for (const Node& node : cluster_.nodes())
      if (Disk* disk = cluster_.disk(node)) disk->flush();
  } catch (const FailedTrial& trial) {
    skip_load();
    if (stop_.stop_requested()) return;
    write_failed_trial(folder_, stored_text(trial.what()));
  } catch (const NotFormed& e) {
    failed_start_ = true;
    if (stop_.stop_requested()) return skip_load();
    not_formed_ = e.what();
  } catch (const EnvironmentError& e) {
    if (stop_.stop_requested()) return skip_load();
    Regex::throw_if_any_gave_up();
    if (plan_.in_rounds && has_crashed_server(cluster_, system_)) return skip_load();
    const std::string hint = plan_.described ? private_tmp_hint(cluster_, 1) : "";
    if (hint.empty()) throw;
    throw EnvironmentError(e.what() + ("; " + hint));
  } catch (const UsageError&) {
    Regex::throw_if_any_gave_up();
    throw;
  }

  void skip_load() {
    failed_start_ = true;
    ending_ = stop_.stop_requested() ? RunEnding::interrupted : RunEnding::fail_fast;
  }

  std::vector<std::string> client_operations() const {
    if (const auto* translating = dynamic_cast<const TranslatesVerbs*>(&workload_))
      return translating->client_operations();
    std::vector<std::string> names;
    names.reserve(verbs_.size());
    for (const Verb& verb : verbs_) names.push_back(verb.name);
    return names;
  }

  void start_recording() {
    restart_settings_.emplace(plan_, system_, folder_);
    clean_up_.emplace(cluster_, system_, plan_.time_limit,
                      std::bind_front(&Observer::phase, &observer_));
    // Before the history, which would pass for that of an older version without it.
    write_file_atomically(folder_ / phase_journal.file, "");
    const auto alarm = [this](const Stream::Violation& violation) {
      observer_.violation(violation);
      if (plan_.waivers.may_waive_history()) return;
      if (!system_.promise(true).weaker()) has_violation_ = true;
      fail_fast();
    };
    const auto name = [this](const std::string& anomaly) { judge_->note_violation(anomaly); };
    judge_.emplace(streams(), alarm, LiveJudge::usual_timeout, live_oracles(*this, name));
    out_.zero = std::chrono::system_clock::now().time_since_epoch();
    zero_ = Clock::now();
    if (groups_) groups_->start();
    recorder_.emplace(folder_ / "history.jsonl", zero_, [this](const Op& op) {
      publish(OperationEvent{op, op.process >= 0 && changes(verbs_, op.f)});
    });
    runner_.emplace(
        seats(), *recorder_,
        Runner::Settings{.seed = plan_.seed,
                         .op_timeout = plan_.op_timeout,
                         .asks = faults_ask_clients(),
                         .keeps_clients = workload_.needs_sessions(),
                         .reuses_clients = has_registers(verbs_) && !workload_.needs_sessions(),
                         .on_success = std::bind_front(&Survivors::see_success, &survivors_),
                         .reseed = plan_.reseed,
                         .groups = groups()});
    asker_.emplace(*runner_, system_, cluster_, workload_, feedback_.service, zero_);
    prepare_faults();
    observer_.recording([this] {
      const RunCounts& counts = runner_->counts();
      return RunState{now(),       counts.ok,          counts.fail,
                      counts.info, judge_->sentence(), steering_->remaining_experiments()};
    });
    for (const auto& probe : probes_) probe->start();
    watchers_.emplace(live(), faults_->events(), plan_.is_steered() || plan_.burst_gap);
    stacks_.emplace(live(), watchers_->exits, stalls_);
    restarter_.emplace(cluster_, system_, faults_->arena().downs);
    faults_->on_stall([this] { stacks_->take_and_go_on(); });
  }

  void prepare_faults() {
    const auto on_join = [this](const Node& node) { feedback_.load.see_start(node.name, now()); };
    faults_.emplace(Arena{.cluster = cluster_,
                          .system = system_,
                          .asker = clients(),
                          .on_join = on_join,
                          .on_wipe = [this](const Node& node) { publish(WipeEvent{node.name}); },
                          .groups = groups()},
                    journal_.emplace(folder_ / "schedule.jsonl"), clock(), plan_.seed,
                    [this](const FaultRecord& fault) { publish(FaultEvent{fault}); });
    faults_->allow_for(plan_.op_timeout / 2);
    if (plan_.reseed && plan_.reseed->ends_faults) faults_->leave_out_from(plan_.reseed->at);
    // Some systems wait for their operator, who comes only between rounds.
    if (dynamic_cast<HasManualRecovery*>(&system_) == nullptr)
      faults_->look_by([this](Nanos since) {
        return feedback_.service.owes_service(since, now()) || groups_owe_service();
      });
    record_first_start();
    feedback_.connect(*runner_, faults_->events(), baseline_, groups());
    const auto after_round = [this](const auto& round, const std::stop_token& stop) {
      for (const auto& probe : probes_) probe->after_round(round, stop);
      save_coverage({});
    };
    RoundPlayer::Waits waits;
    if (plan_.waits_for_slow_system)
      waits = {[this] { return feedback_.load.is_fitting(now()); },
               [this](const std::stop_token& stop) {
                 await_slow_system(live(), feedback_.load, slow_restart_, stop);
                 if (!plan_.checks_recovery) await_failing_nodes(live(), feedback_.service, stop);
               }};
    steering_.emplace(live(), plan_, *faults_, feedback_, after_round,
                      Steering::Findings{crashes_, [this] { stacks_->take_if_harmless(); },
                                         [this] { return has_violation_.load(); }},
                      std::move(waits));
    if (messages_) sends_ = messages_->report_to(faults_->events(), zero_);
  }

  // The step that --start-faults has drawn may wait in vain, and the run still counts.
  void record_first_start() {
    if (!first_start_) return;
    for (const FaultRecord& step : first_start_->records())
      if (step.applied != never || !plan_.has_start_faults)
        journal_->write(out_.faults.emplace_back(step), "healed", {});
    for (const Moment& moment : first_start_->moments()) record(moment_journal, moment);
  }

  // Set-up, load with faults, healing, final reads, and the probes' last look.
  void play() {
    if (Gen setup = workload_.setup(); setup && !ended_early()) {  // Or the servers are frozen.
      announce("set-up");
      set_up(*runner_, *recorder_, std::move(setup), faults_->arena().stretched(setup_patience),
             stop_);
    }
    announce("load");
    record(phase_journal, {now(), RunPhase::load});
    needs_healing_ = true;
    stalls_.start(*runner_);
    if (plan_.is_steered() && !cluster_.is_existing())
      crashes_.start(faults_->arena().downs, [this] {
        faults_->give_up_on_quorum();
        freeze("since too many servers keep crashing");
      });
    steering_->start();
    std::jthread keepalives;
    if (plan_.is_steered())
      keepalives = shorten_keepalive_stalls(cluster_, feedback_.service, clock());
    shortens_keepalives_ = keepalives.joinable();
    load_ = workload_.load();
    LoadPhase load({.spec = plan_,
                    .load = *load_,
                    .runner = *runner_,
                    .faults = *faults_,
                    .writes = feedback_.service,
                    .now = clock(),
                    .rate = [this] { return feedback_.load.fitted().value_or(FittedLoad{}).rate; },
                    .outlasts_outages =
                        plan_.is_steered() && dynamic_cast<HasManualRecovery*>(&system_) == nullptr,
                    .extra_time = [this] { return steering_->extend_load(); }});
    run_load(load, [&] {
      return faults_->is_in_overtime() || faults_->is_looking() || steering_->awaits_node();
    });
    ends_stalled_ = steering_->awaits_node() && !end_load_.stop_requested();
    if (ends_stalled_ || load.has_stalled()) stacks_->take_if_harmless();
    const bool was_repaired = heal();
    if (ended_early()) ending_ = RunEnding::fail_fast;
    if (recorder_->failed() || ended_early()) return void(stalls_.end_load(true));
    ManualRecovery person(cluster_, system_);
    bool alive = stop_.stop_requested() || !load.needs_write();
    if (!alive) {
      announce("waiting for a change to succeed");
      alive = load.await_write(was_repaired, stop_);
    }
    if (alive && !cluster_.is_existing())
      load.await_nodes(
          [this, end = now()] {
            return feedback_.service.awaits_service(end, now()) || groups_owe_service();
          },
          stop_);
    const bool has_stalled = stalls_.end_load(stop_.stop_requested());
    bool recovered = alive && !has_stalled && !stop_.stop_requested() && recovers();
    if (!alive && !has_stalled)
      report(Incident::Kind::silence, "no write succeeded after everything was healed");
    if (alive && !recovered && load.has_written() && !stop_.stop_requested()) {
      // It may have stopped serving in the last moments of the load.
      announce("waiting for a change to succeed");
      alive = load.await_write(true, stop_);
    }
    for (const std::string& help : person.stop()) report(Incident::Kind::manual_recovery, help);
    if (!final_reads(alive) && !outlives_failed_reads(load)) recovered = false;
    if (recovered)
      for (const auto& probe : probes_) probe->examine();
    ends_stalled_ = !recovered && !stop_.stop_requested();
    if (stop_.stop_requested()) ending_ = RunEnding::interrupted;
  }

  // True if that took more than ending the faults.
  bool heal() {
    end_fail_fast();
    for (const auto& probe : probes_) probe->end_load();
    if (ended_early() && !machine_lost_) keep_data();
    announce("healing");
    // Not after a failed write: the last phase says where the history ends.
    if (!recorder_->failed()) record(phase_journal, {now(), RunPhase::healing});
    steering_->stop();
    needs_healing_ = false;
    const std::vector<std::string> repairs = faults_->heal_all();
    for (const std::string& repair : repairs)  // An exit is an incident already.
      if (repair.find(found_dead) == std::string::npos)
        report(Incident::Kind::failed_fault, repair);
    return !repairs.empty();
  }

  // What survived. Where one node has not recovered the others can still serve the reads; of a dead
  // cluster only the phase is recorded, so that its keys count as unread. False if reads failed.
  bool final_reads(bool alive) {
    if (stop_.stop_requested()) return true;
    Gen reads = workload_.final_reads();
    if (!reads) return true;
    record(phase_journal, {now(), RunPhase::final_reads});
    if (!alive) return true;
    announce("final reads");
    return run_final_reads(std::move(reads), workload_, plan_, *runner_, *recorder_, stop_);
  }

  // The liveness checks need writes to tell whether the cluster has stopped serving. Only registers
  // can take them now: a queue would seem to have lost what comes after its last read.
  bool outlives_failed_reads(LoadPhase& load) {
    if (!has_registers(verbs_) || !load.has_written() || stop_.stop_requested()) return true;
    announce("waiting for a change to succeed");
    if (!load.await_write(true, stop_)) return false;
    load.await_nodes([this, end = now()] { return feedback_.service.awaits_service(end, now()); },
                     stop_);
    return true;
  }

  void finish() {
    end_fail_fast();
    if (failed_start_) end_load_.request_stop();
    watchers_->descriptors = {};
    restarter_.reset();
    steering_->stop();
    stalls_.stop();
    runner_->close_clients();
    if (groups_) groups_->finish();
    if (const std::string rest = clean_up_->run(); !rest.empty()) warn(rest);
    survivors_.refute(*faults_);
    std::ranges::copy(faults_->records(), std::back_inserter(out_.faults));
    for (const auto& gaps :
         {plan_.untested, coverage_gaps(plan_, system_, feedback_.situations, out_.faults),
          system_.untested()})
      for (const Untested& gap : gaps) not_tested(gap);
    watchers_->exits.stop();
    for (const auto& probe : probes_) probe->finish(ended_early() ? end_load_.get_token() : stop_);
    watchers_->exits.stop();  // A probe may have taken seconds.
    out_.leaders = watchers_->leaders.stop();
    stream_.close();
    if (ends_stalled_) stacks_->take_at_end();
    for (const Untested& gap : concession_gaps(plan_, out_.faults, shortens_keepalives_))
      not_tested(gap);
    for (const Untested& gap : machine_gaps(cluster_, out_.faults)) not_tested(gap);
    record_disk_refusals(cluster_, zero_, folder_);
    if (!save_coverage(gaps_)) warn("coverage.json could not be written");
    recorder_->finish();
    need_machines();
    Regex::throw_if_any_gave_up();
    if (!lost_record_.empty())
      throw EnvironmentError("an event could not be recorded: " + lost_record_ +
                             "; free some space and repeat the run");
    judge_->finish();
    if (!judge_->trouble().empty()) warn("the live check ended early: " + judge_->trouble());
    out_.violation = judge_->violation().has_value() || frozen_ || failed_start_;
    if (out_.violation && plan_.described)
      if (const std::string hint = private_tmp_hint(cluster_, 2); !hint.empty()) warn(hint);
    phase_journal.append(folder_,
                         {.time = now(), .end = {{ending_, recorder_->events(), out_.warnings}}});
  }

  // ---- The run's files, its live check and its observer, as a subscriber ----

  void on(const OperationEvent& event) override {
    judge_->see(event.op);
    observer_.operation(event.op);
  }
  void on(const FaultEvent& event) override {
    record_fault(*recorder_, event.fault);
    observer_.fault(event.fault);
    if (const FaultEffects effects = effects_of(event.fault);
        event.fault.applied != never &&
        (effects.loses_unsynced_writes || (effects.stops_nodes && effects.restarts_servers)))
      see_crash();
  }
  void on(const ServerExit& /*exit*/) override { see_crash(); }
  void see_crash() {
    if (auto* reading = dynamic_cast<ReadsAfterCrashes*>(&workload_)) reading->see_crash();
  }
  void on(const LeaderEvent& event) override {
    if (!event.is_from_log && (!groups_ || groups_->aim() == event.span.group))
      observer_.leader(event.span);
  }
  void on(const RecordEvent& event) override try {
    append_json_line(folder_ / event.journal, event.line);
  } catch (const EnvironmentError& e) {
    const std::lock_guard lock(noting_);
    lost_record_ = e.what();
  }

  // ---- LiveRun ----

  LiveRun& live() { return *this; }
  Deadline zero() const override { return zero_; }
  Asker* clients() override { return &*asker_; }
  Groups* groups() override { return groups_ ? &*groups_ : nullptr; }
  std::optional<Calibration> calibration() const override { return feedback_.load.calibration(); }
  bool test_faults(const FaultTest& test) const override { return faults_->inspect(test); }
  void publish(const RunEvent& event) override { stream_.publish(event); }
  void announce(const std::string& activity) override { observer_.phase(activity); }

  void warn(const std::string& text) override {
    const std::lock_guard lock(noting_);
    out_.warnings.push_back(stored_text(text));  // Some quote logs.
  }
  void not_tested(Untested gap) override {
    const std::lock_guard lock(noting_);
    gaps_.push_back(std::move(gap));
  }

  void found_violation(const std::string& anomaly) override {
    judge_->note_violation(anomaly);
    has_violation_ = true;
    fail_fast();
  }

  void fail_fast() {
    if (plan_.fail_fast) freeze("at the first violation (--fail-fast)");
  }

  void freeze(const char* why) {
    const std::lock_guard lock(freezing_);
    if (load_over_ || std::exchange(frozen_, true)) return;
    why_frozen_ = why;
    faults_->freeze();
    for (const Node& node : cluster_.nodes()) {
      try {
        cluster_.signal(node, SIGSTOP);
      } catch (const EnvironmentError&) {}  // It is down: nothing there to freeze.
    }
    end_load_.request_stop();
  }

  // One that does not recover is a finding of its own, and no reason to judge less of what was
  // recorded.
  bool recovers() override try {
    const std::string why = await_recovery(cluster_, system_, faults_->records(), stop_);
    if (why.empty() || stop_.stop_requested()) return why.empty();
    const std::string text = "the cluster did not recover after everything was healed: " + why;
    const auto is_dead = [this](const Node& node) {
      return cluster_.status(node).life == Life::gone;
    };
    for (const Node& node : cluster_.nodes())
      if (is_dead(node)) report(Incident::Kind::failed_start, text, node.name);
    if (std::ranges::none_of(cluster_.nodes(), is_dead)) report(Incident::Kind::silence, text);
    return false;
  } catch (const EnvironmentError& e) {
    report(Incident::Kind::failed_check, e.what());
    return false;
  }

  // ---- Parts of the phases ----

  bool groups_owe_service() { return groups_ && groups_->owe_service(); }

  // After the load, nobody would wake the servers again.
  void end_fail_fast() {
    crashes_.stop();
    const std::lock_guard lock(freezing_);
    load_over_ = true;
  }

  bool save_coverage(std::vector<Untested> untested) try {
    write_coverage_file(folder_,
                        {{feedback_.situations.all(), std::move(untested), steering_->exam()},
                         calibration(),
                         feedback_.load.fitted()});
    return true;
  } catch (const EnvironmentError&) { return false; }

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
    return plan_.generates_rounds() || plan_.exam.has_rounds() ||
           std::any_of(plan_.schedule.begin(), plan_.schedule.end(),
                       [](const FaultRecord& entry) { return make_fault(entry)->asks_clients(); });
  }

  bool ended_early() const { return end_load_.stop_requested() && !stop_.stop_requested(); }

  // The servers are stopped where they were: their files are as the violation left them.
  void keep_data() {
    observer_.phase("keeping the nodes' data");
    for (const Node& node : cluster_.nodes()) keep_data_of(live(), node);
    warn("ended " + why_frozen_ +
         ": the servers were stopped at once; their data is in nodes/*/data-at-violation");
  }

  std::vector<Seat> seats() {
    std::vector<Seat> seats;
    const auto nodes = client_nodes(system_, cluster_);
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
    Nanos extra{};
    do {
      load.run(until([this](const Op& /*any*/) { return steering_->ends_load(); },
                     feedback_.load.pace(borrow(*load_))),
               end_load_.get_token());
      load.outlast(is_stalled, end_load_.get_token());
    } while (std::exchange(extra, steering_->extend_load()) != steering_->extend_load() &&
             !end_load_.stop_requested() && !steering_->ends_load());
  }

  // One that is gone ends the load: need_machines() will tell, and no verdict could come of it.
  void watch_machines(const std::stop_token& stop) try {
    while (sleep_for(std::chrono::seconds(1), stop))
      for (const Node& node : cluster_.nodes()) (void)cluster_.machine(node).services();
  } catch (const EnvironmentError&) {
    machine_lost_ = true;
    end_load_.request_stop();
  }

  const RunSpec& plan_;
  Workload& workload_;
  Observer& observer_;
  Cluster& cluster_ = setting.cluster;
  System& system_ = setting.system;
  const std::vector<Verb>& verbs_ = setting.verbs;
  const std::filesystem::path& folder_ = setting.folder;
  const std::stop_token& stop_ = setting.stop;
  Baseline baseline_{};
  Deadline zero_{};
  Nanos slow_restart_{};
  std::string not_formed_{};  // Why.
  RunEnding ending_ = RunEnding::complete;
  bool failed_start_ = false, shortens_keepalives_ = false, needs_healing_ = false,
       ends_stalled_ = false;
  std::stop_source end_load_;
  std::atomic<bool> machine_lost_{false}, has_violation_{false};
  std::mutex freezing_;  // Guards the next three.
  bool load_over_ = false, frozen_ = false;
  std::string why_frozen_{};
  std::mutex noting_;  // Guards the next three.
  Recorded out_;
  std::vector<Untested> gaps_{};
  std::string lost_record_{};

  // Each of these uses some of those above it.
  RunStream stream_;
  Feedback feedback_{*this, plan_};
  std::optional<LiveGroups> groups_{};
  StallWatch stalls_{*this, feedback_.service};
  CrashedServers crashes_{*this};
  Survivors survivors_{*this};
  Gen load_{};  // Goes on where the run needs more of it.
  std::optional<MessageWatch> messages_{};
  std::optional<RestartSettings> restart_settings_{};
  std::optional<CleanUp> clean_up_{};
  std::optional<LiveJudge> judge_{};
  std::optional<Recorder> recorder_{};
  std::optional<Runner> runner_{};
  std::optional<SeatAsker> asker_{};
  std::optional<FaultJournal> journal_{};
  std::optional<FaultExecutor> faults_{};
  std::vector<std::unique_ptr<Probe>> probes_{};
  std::optional<Watchers> watchers_{};
  std::optional<FirstStart> first_start_{};
  std::optional<StackDumps> stacks_{};
  std::optional<Restarter> restarter_{};
  std::shared_ptr<void> sends_{};
  std::optional<Steering> steering_{};
};

}  // namespace

std::string why_impossible(const RunSpec& plan, const Cluster& cluster, const System& system) {
  for (const FaultRecord& entry : plan.schedule)
    if (const std::string why = why_impossible(entry, cluster, system); !why.empty()) return why;
  return {};
}

Recorded run(const RunSpec& plan, Cluster& cluster, System& system, Workload& workload,
             const std::filesystem::path& folder, Observer& observer, const std::stop_token& stop) {
  // Only here, so that a replay finds the schedule as it was given, and varies it in the same way.
  RunSpec played = plan;
  if (plan.varies_triggers) vary_triggers(played.schedule, plan.seed);
  std::ranges::copy_if(played.schedule, std::back_inserter(played.first_start), is_in_first_start);
  std::erase_if(played.schedule, is_in_first_start);
  return Run(played, cluster, system, workload, folder, observer, stop).all();
}

}  // namespace clew
