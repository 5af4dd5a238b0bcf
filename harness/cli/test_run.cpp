#include "harness/cli/test_run.h"

#include <algorithm>
#include <atomic>
#include <fstream>
#include <map>
#include <mutex>

#include "checkers/oracles/oracle.h"
#include "harness/analysis/analysis.h"
#include "harness/analysis/assemble.h"
#include "harness/analysis/history_follower.h"
#include "harness/analysis/power_promise.h"
#include "harness/analysis/run_evidence.h"
#include "harness/cli/deliver.h"
#include "harness/cli/interrupts.h"
#include "harness/cli/recorded_violation.h"
#include "harness/cli/redacted_run.h"
#include "harness/cli/remote_access.h"
#include "harness/cli/shell.h"
#include "harness/cli/simulated/simulated_run.h"
#include "harness/cli/simulated/timer_check.h"
#include "harness/cli/status/leader_labels.h"
#include "harness/cli/status/live_file.h"
#include "harness/cli/status/progress.h"
#include "harness/cli/status/violation_news.h"
#include "harness/error.h"
#include "harness/io/atomic_file.h"
#include "harness/lab/lab.h"
#include "harness/lab/sandbox.h"
#include "harness/run/log_trimmer.h"
#include "harness/run/run.h"
#include "harness/run/run_schedule.h"
#include "harness/secrets/redact.h"
#include "harness/store/failed_trial.h"
#include "harness/store/incident_journal.h"
#include "harness/systems/existing_cluster.h"
#include "harness/util/exit_codes.h"
#include "harness/util/grace_period.h"
#include "harness/util/heap.h"
#include "nemesis/schedule/schedule_file.h"
#include "reports/diagram/diagram.h"
#include "reports/results/causes.h"
#include "reports/results/gates.h"
#include "reports/results/remarks.h"
#include "reports/results/story.h"
#include "reports/wording.h"

namespace clew {
namespace {

// Tells a run to the progress display, and to live.json in its folder.
class Display final : public Observer {
 public:
  Display(const TestArguments& test, const Voice& voice, const RunDir& dir,
          const std::string& title, bool judges, Capture& capture, LogTrimmer& logs)
      : dir_(dir),
        capture_(capture),
        logs_(logs),
        limit_(test.time_limit),
        judges_(judges),
        shows_details_(voice.verbose || voice.progress == ProgressStyle::json ||
                       (voice.progress == ProgressStyle::terminal && !test.simulated)),
        log_(dir.file("clew.log")),
        progress_(voice.progress, voice.progress_interval, title, [this] { return look(); }),
        live_(dir.file("live.json"), [this] { return live(); }) {}

  void phase(const std::string& name) override {
    {
      const std::lock_guard lock(mutex_);
      phase_ = name;
    }
    event(name);
  }
  void operation(const Op& op) override {
    if (!begun_.exchange(true)) lead_to_this_run();  // One that had nothing yet hides no other.
    live_.see(op);
  }
  void leader(const LeaderSpan& span) override {
    std::string text;
    {
      const std::lock_guard lock(mutex_);
      text = leader_ = leader_labels_.of(span);
    }
    detail(span.from, "leader " + text);
  }
  void fault(const FaultRecord& fault) override {
    const bool in_force = fault.applied != never && fault.healed == never;
    {
      const std::lock_guard lock(mutex_);
      if (in_force) {
        in_force_[fault.id] = fault_label(fault);
      } else {
        in_force_.erase(fault.id);
      }
    }
    if (!fault.error.empty()) {
      detail(look().elapsed, fault.id + ": " + fault.error);
    } else if (fault.healed != never || (in_force && !fault.verified)) {
      detail(in_force ? fault.applied : fault.healed,
             fault.id + (in_force ? " applied: " : " healed: ") + fault_label(fault));
    }
  }
  void violation(const Stream::Violation& violation) override {
    if (!judges_) return;
    capture_.freeze();
    logs_.keep_recent();
    {
      const std::lock_guard lock(mutex_);
      violation_ = true;
    }
    event("VIOLATION" + (violation.key.empty() ? "" : " on key " + violation.key) +
          ": no order explains the responses up to " + format_duration(violation.at));
  }
  void recording(std::function<RunState()> state) override {
    if (read_failed_trial(dir_.path())) lead_to_this_run();
    const std::lock_guard lock(mutex_);
    if (state_) last_ = state_();  // It stays where it was.
    state_ = std::move(state);
  }

  void event(const std::string& text) {
    note(look().elapsed, text);
    progress_.event(text);
  }
  // A run may have a verdict without any operation, such as one whose cluster did not form.
  void see_verdict() {
    if (!begun_) lead_to_this_run();
  }
  void finish() { progress_.finish(); }
  const std::string& trouble() const { return trouble_; }

 private:
  void detail(Nanos time, const std::string& text) {
    note(time, text);
    if (shows_details_) progress_.event(text);
  }

  // A failure to write it is no reason to end a run. In a simulation look() lags behind.
  void note(Nanos time, const std::string& text) {
    const std::string line = plain(redacted(text), 2000);
    const std::lock_guard lock(mutex_);
    noted_ = std::max(noted_, time);
    log_ << at_second(noted_) << "  " << line << '\n' << std::flush;
  }

  // The link may be somebody else's: no reason to end a run.
  void lead_to_this_run() try { dir_.make_latest(); } catch (const EnvironmentError& e) {
    trouble_ = "'latest' does not lead to this run: " + std::string(e.what());
  }

  Snapshot look() const {
    const std::lock_guard lock(mutex_);
    const RunState now = state_ ? state_() : last_;
    Snapshot snapshot{.phase = phase_,
                      .elapsed = now.elapsed,
                      .limit = limit_,
                      .ok = now.ok,
                      .fail = now.fail,
                      .info = now.info,
                      .leader = leader_,
                      .judged = judges_ ? now.judged : "",
                      .experiments = now.experiments};
    for (const auto& [id, text] : in_force_)
      snapshot.faults += (snapshot.faults.empty() ? "" : ", ") + text;
    return snapshot;
  }
  Live live() const {
    const Snapshot now = look();
    const std::lock_guard lock(mutex_);
    return {.phase = now.phase,
            .elapsed = now.elapsed,
            .limit = now.limit,
            .ops = {.ok = now.ok, .fail = now.fail, .info = now.info},
            .faults = now.faults,
            .leader = now.leader,
            .judged = now.judged,
            .violation = violation_ || now.judged.find("VIOLATION") != std::string::npos};
  }

  const RunDir& dir_;
  Capture& capture_;
  LogTrimmer& logs_;
  const Nanos limit_;
  const bool judges_;               // Otherwise a weaker promise does, when all is over.
  const bool shows_details_;        // A log has too many, and simulated ones come too fast to read.
  std::atomic<bool> begun_{false};  // There is an operation.
  std::string trouble_;
  mutable std::mutex mutex_;  // Guards all up to the display.
  std::ofstream log_;
  Nanos noted_{};
  std::string phase_, leader_;
  LeaderLabels leader_labels_;
  std::map<std::string, std::string> in_force_;  // Faults, by id.
  bool violation_ = false;
  std::function<RunState()> state_;
  RunState last_;
  Progress progress_;
  LiveFile live_;
};

std::uint64_t log_limit_of(const TestArguments& test) {
  return static_cast<std::uint64_t>(test.max_log_mb) * 1'000'000;
}

// Nodes that run already, behind SSH, or in the lab.
std::unique_ptr<Cluster> make_cluster(const TestArguments& test, const RunDir& dir,
                                      const RunSpec& spec, Display& display, Capture& capture) {
  const std::filesystem::path folder = dir.file("nodes");
  const bool lossy_disks = test.existing.empty() && spec.uses_lossy_disks();
  const std::uint64_t seed = spec.seed;
  std::unique_ptr<Cluster> behind_ssh;
  if (test.ssh.is_used()) {
    display.phase("logging in to " + std::to_string(test.nodes.size()) + " nodes");
    behind_ssh = remote_access(test.ssh)->log_in(
        test.ssh,
        {folder, seed, lossy_disks, [&](const std::string& text) { display.event(text); }});
  }
  if (!test.existing.empty())
    return std::make_unique<ExistingCluster>(test.existing, folder, std::move(behind_ssh));
  if (behind_ssh) return behind_ssh;
  return std::make_unique<Lab>(
      static_cast<int>(test.nodes.size()), folder,
      LabOptions{
          .data_on_tmpfs = test.data == "tmpfs",
          .lossy_disks = lossy_disks,
          .pipe_logs = test.max_log_mb > 0 || std::ranges::any_of(spec.schedule, needs_piped_logs),
          .seed = seed,
          .capture = test.capture ? &capture : nullptr,
          .log_limit = log_limit_of(test)});
}

// Among the nodes' files, where credentials are overwritten. Returns a line for the report.
std::string save_capture(const Capture& capture, const RunDir& dir, Nanos zero) try {
  capture.write(dir.file("nodes") / "capture.pcapng");
  const auto [from, to] = capture.window();
  return "nodes/capture.pcapng has the traffic from " +
         format_duration(std::max(from - zero, Nanos{0})) + " to " + format_duration(to - zero);
} catch (const EnvironmentError& e) { return e.what(); }

// In run.json too, so that it is said whenever the run is checked again.
void note_simulation(const std::string& text, const RunDir& dir, RunInfo info, Results& results) {
  for (auto* facts : {&info.environment, &results.environment})
    for (auto& [name, fact] : *facts)
      if (name == simulation_fact) fact = text;
  write_file_atomically(dir.file("run.json"), run_info_to_json(info));
}

// Returns a note for the report. A failure that only coarse timers cause becomes unknown.
std::string check_timers(TimerCheck& check, StoredRun& failed, const Workload& workload,
                         const System& system, const Limits& limits, const std::stop_token& stop) {
  const auto judge = [&](const std::filesystem::path& folder, Recorded recorded) {
    for (const char* file : {"run.json", "system.toml"})
      if (std::filesystem::exists(failed.folder / file) && folder != failed.folder)
        std::filesystem::copy(failed.folder / file, folder);
    StoredRun run = open_stored_run(folder, {}, long_history_bytes, std::nullopt);
    run.knows_secrets = failed.knows_secrets;
    run.results.zero = recorded.zero;
    run.results.leaders = std::move(recorded.leaders);
    run.results.known_issues = failed.results.known_issues;
    run.results.check_command = failed.results.check_command;
    note_promise_with_power(run.results, system);
    analyze_run(run, workload, limits, stop);
    return std::move(run.results);
  };
  const TimerCheck::Answer answer = check.run(failed.results, judge, stop);
  if (answer.blames_timers) {
    incident_journal.append(failed.folder,
                            {.kind = Incident::Kind::coarse_timers, .text = answer.sentence});
    failed.results =
        judge(failed.folder, {.zero = failed.results.zero, .leaders = failed.results.leaders});
  }
  return answer.sentence.empty() ? "" : " " + answer.sentence;
}

}  // namespace

LogTrimming trimming_for(const TestArguments& test, const System& system) {
  return {.limit = log_limit_of(test), .facts = system.facts()};
}

void store_schedule(const RunDir& dir, const RunSpec& spec) {
  if (!spec.schedule.empty())
    write_file_atomically(dir.file("schedule.toml"), schedule_to_toml(spec.schedule));
}

int test_run(const TestArguments& test, const Voice& voice, System& system, const RunDir& dir,
             const RunInfo& info, RunSpec spec) {
  std::optional<SimulatedRun> simulated, repeated;  // They fork, so before any thread.
  const std::filesystem::path second_run = dir.file("second-run");
  if (test.simulated) simulated.emplace(test, system, spec, dir.path());
  if (test.simulated && !test.is_replay) repeated.emplace(test, system, spec, second_run);
  std::optional<TimerCheck> timers;
  if (repeated) timers.emplace(test, system, spec, dir.file("timer-check"));
  Interrupts interrupts;  // Before any other thread.
  const auto workload = make_workload(test.workload, spec.workload_options);
  Capture capture;
  LogTrimmer logs(dir.file("nodes"), simulated ? LogTrimming{} : trimming_for(test, system));
  Display display(test, voice, dir, info.system + " x " + info.nemesis,
                  !(info.expects_promised && info.promise.weaker()), capture, logs);
  HistoryFollower follower({.path = dir.file("history.jsonl"), .concurrency = info.concurrency},
                           make_workload(test.workload, spec.workload_options), spec.time_limit);
  Recorded recorded;
  SimulatedRun::Outcome simulation;
  if (simulated) {
    if (test.replayed) simulated->record_activity(test.replayed->end);  // It has no second run.
    simulation = simulated->run(display, interrupts.load());
    if (simulation.was_killed) return exit_code_of_cut_run(interrupts);
    recorded = std::move(simulation.ending.recorded);
  } else {
    // The lab ends with this process. Other clusters must be healed, however long that takes.
    const GracePeriod limit(in_sandbox() ? interrupts.load() : std::stop_token{},
                            grace_after_interrupt,
                            [&] { ::_exit(exit_code_of_cut_run(interrupts)); });
    const LeanHeap heap;
    const auto cluster = make_cluster(test, dir, spec, display, capture);
    if (test.over_ssh && test.schedule.empty()) {  // Only now is it known what they can do.
      apply_limits_of_machines(spec, test, system, *cluster);
      store_schedule(dir, spec);
    }
    recorded = run(spec, *cluster, system, *workload, dir.path(), display, interrupts.load());
  }
  const std::string trimmed = simulated ? simulation.ending.trimmed_logs : logs.finish();

  display.phase("judging");
  StoredRun stored =
      open_stored_run(dir.path(), {}, long_history_bytes,
                      simulated ? std::nullopt : std::optional(std::move(recorded.faults)));
  stored.knows_secrets = knows_all_secrets();
  stored.first_pass = follower.finish();
  Results& results = stored.results;
  results.zero = recorded.zero;
  results.leaders = std::move(recorded.leaders);
  results.gates = parse_gates(test.gates);
  note_promise_with_power(results, system);
  if (!trimmed.empty()) results.warnings.push_back(trimmed);
  if (!display.trouble().empty()) results.warnings.push_back(display.trouble());
  results.check_command = shell_command({program_word(info.argv), "check", dir.path().string()});
  interrupts.only_judging();
  ViolationNews news(test.check.explaining, [&](const std::string& line) { display.event(line); });
  Limits limits = test.check;
  limits.proven = [&news](const std::string& key) { news.tell(key); };
  analyze_run(stored, *workload, limits, interrupts.judging());
  if (results.outcome == Outcome::invalid || interrupts.exit_code() == 0) display.see_verdict();
  const bool nothing_found =
      std::all_of(results.verdicts.begin(), results.verdicts.end(), [](const Verdict& verdict) {
        return verdict.outcome == Outcome::valid || verdict.checker == completion_checker;
      });
  if (recorded.violation && nothing_found && !judged_by_weaker(results))
    throw HarnessError(
        "the live check found a violation, but the final check found none; please report this "
        "with " +
        dir.file("history.jsonl").string());
  if (test.capture && results.outcome == Outcome::invalid)
    results.warnings.push_back(save_capture(capture, dir, results.zero));
  if (simulated) {
    std::string note = describe_speed(simulation.record) + ".";
    if (repeated && results.exit_code == exit_violation && interrupts.exit_code() == 0) {
      if (!may_depend_on_timing(results))
        display.event(
            "the run has FAILED; repeating it only adds to the report (Ctrl-C skips that)");
      display.phase("running the failure again");
      repeated->record_activity(simulation.record.zero + last_moment_to_record(results));
      note += " " + confirm_failure(simulation.record, *repeated, second_run, interrupts.judging());
      update_elections(stored);
      note += check_timers(*timers, stored, *workload, system, test.check, interrupts.judging());
    }
    note_simulation(note, dir, info, results);
  }
  if (interrupts.exit_code() != 0) interrupt(results, interrupts.exit_code());
  display.finish();
  redact_run(dir, results);
  return deliver(results, dir, voice);
}

}  // namespace clew
