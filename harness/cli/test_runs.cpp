#include "harness/cli/test_runs.h"

#include <signal.h>
#include <sys/utsname.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <optional>
#include <random>
#include <thread>
#include <utility>

#include "harness/analysis/assemble.h"
#include "harness/checks/log_marks.h"
#include "harness/cli/cache.h"
#include "harness/cli/error_exit.h"
#include "harness/cli/exam_comment.h"
#include "harness/cli/images.h"
#include "harness/cli/options/chosen_system.h"
#include "harness/cli/options/masked_options.h"
#include "harness/cli/options/tested_options.h"
#include "harness/cli/preflight.h"
#include "harness/cli/recorded_violation.h"
#include "harness/cli/redacted_run.h"
#include "harness/cli/shell.h"
#include "harness/cli/simulated/lab_fallback.h"
#include "harness/cli/status/ci.h"
#include "harness/cli/status/hook.h"
#include "harness/cli/test_run.h"
#include "harness/error.h"
#include "harness/io/atomic_file.h"
#include "harness/io/base64.h"
#include "harness/io/sha256.h"
#include "harness/lab/sandbox.h"
#include "harness/secrets/redact.h"
#include "harness/sim/simulation.h"
#include "harness/store/compressed_run.h"
#include "harness/store/coverage_file.h"
#include "harness/store/masked_run.h"
#include "harness/store/run_journals.h"
#include "harness/store/sparse_file.h"
#include "harness/store/store.h"
#include "harness/system.h"
#include "harness/systems/described/described_system.h"
#include "harness/systems/described/has_description.h"
#include "harness/systems/servers.h"
#include "harness/util/cpu_model.h"
#include "harness/util/exit_codes.h"
#include "harness/util/interruptible_waits.h"
#include "nemesis/schedule/plan.h"
#include "nemesis/schedule/schedule_file.h"
#include "reports/results/remarks.h"
#include "workloads/fit.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

std::vector<std::pair<std::string, std::string>> environment(const TestArguments& test) {
  utsname name{};
  ::uname(&name);
  return {{"kernel", std::string(name.sysname) + " " + name.release + " " + name.machine},
          {"cpu", std::to_string(std::thread::hardware_concurrency()) + " x " + cpu_model()},
          {"user", ::geteuid() == 0 ? "root" : "not root"},
          {"data", test.ssh.is_used() ? "behind SSH" : test.data}};
}

// The same run again, as it is typed.
std::string repeat_command(const TestArguments& test, std::uint64_t seed,
                           const std::vector<std::string>& argv) {
  std::vector<std::string> words{program_word(argv), "test", test.asked_system()};
  words.insert(words.end(), test.given.begin(), test.given.end());
  words.push_back("--seed=" + std::to_string(seed));
  return shell_command(words);
}

// What stands in a file of faults, and not where it lies, tells whether two runs had the same.
std::string mark_of(const std::vector<FaultRecord>& schedule) {
  const std::string sum = sha256(schedule_to_toml(schedule));
  return base64_encode(sum).substr(0, 12);
}

RunInfo describe(const TestArguments& test, const System& system, const RunSpec& spec,
                 const std::vector<std::string>& argv) {
  RunInfo info{.name = job_folder(test),
               .system = title_of(test.system),
               .system_version = system.version(),
               .workload = test.workload,
               .nemesis = spec.nemesis,
               .seed = spec.seed,
               .nodes = test.nodes,
               .concurrency = spec.concurrency,
               .time_limit = spec.time_limit,
               .started = utc_stamp(std::chrono::system_clock::now()),
               .clew_version = CLEW_VERSION,
               .argv = argv,
               .repeat_command = repeat_command(test, spec.seed, argv),
               .environment = environment(test),
               .promise = system.promise(spec.uses_lossy_disks()),
               .expects_promised = test.expect == "promised",
               .server_settings = spec.server_settings};
  add_image_facts(info.environment, system);
  if (test.simulated) info.environment.emplace_back(simulation_fact, "times are virtual.");
  if (!spec.server_settings.empty())
    info.environment.emplace_back(server_settings_fact, shell_command(spec.server_settings));
  std::vector<OptionRow> rows = with_defaults_of(spec, test.rows);
  for (OptionRow& row : rows)
    if (row.name == "schedule" && !test.schedule.empty()) row.values = {mark_of(spec.schedule)};
  record_options(info, rows, system);
  return info;
}

void choose_waivers(RunSpec& spec, const TestArguments& test, const System& system,
                    const RunInfo& info) {
  const std::string today =
      info.started.substr(0, 4) + "-" + info.started.substr(4, 2) + "-" + info.started.substr(6, 2);
  spec.waivers = {.system = info.system, .workload = info.workload};
  for (const KnownIssue& issue : known_issues_for(test)) {
    if (!issue.is_for_options(info.compared_options.value_or(""))) continue;
    if (issue.has_expired(today)) {
      spec.warnings.push_back("the known issue " + issue.fingerprint + " (" + issue.reason +
                              ") expired on " + issue.expires);
    } else {
      spec.waivers.issues.push_back(issue);
    }
  }
  add_default_waivers(spec.waivers.issues, system.facts().default_waivers, info.system_version);
}

// Signals are as before afterwards.
int run_outside(const std::function<int()>& body) {
  sigset_t before{};
  pthread_sigmask(SIG_BLOCK, nullptr, &before);
  const int code = body();
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
  return code;
}

// In real time, and far beyond the waits of a run whose cluster has died.
Nanos longest_run(const TestArguments& test, const RunSpec& spec) {
  const std::chrono::duration<double> load = spec.time_limit;
  const auto all = load * (test.simulated ? 60 : 2) + test.check.time + test.check.explaining +
                   std::chrono::minutes(15);
  return all < std::chrono::years(1) ? std::chrono::duration_cast<Nanos>(all) : never;
}

// Without a `loop` it runs in this process.
RunRecord one_run(const TestArguments& test, const Voice& voice, System& system, std::uint64_t seed,
                  const std::vector<std::string>& argv, RunLoop* loop) {
  RunSpec spec = resolve(test, system, PlannedCluster(test), seed);
  const RunInfo info = describe(test, system, spec, argv);
  choose_waivers(spec, test, system, info);
  std::ranges::for_each(public_words(system.facts(), spec.waivers.issues), keep_readable);
  const std::string settings = shell_command(spec.server_settings);
  const RunDir dir = RunDir::create(test.store, info.name, info.started);
  const Fd in_progress = lock_run_shared(dir.path());
  if (may_have_secrets()) close_run_to_others(dir.path());
  write_file_atomically(dir.file("run.json"), run_info_to_json(info));
  if (const std::string kept = description_to_keep(test.system); !kept.empty())
    write_file_atomically(dir.file("system.toml"), kept);
  store_schedule(dir, spec);
  for (const KnownIssue& issue : spec.waivers.issues) known_issue_journal.append(dir.path(), issue);
  if (!voice.quiet)
    std::fprintf(stderr,
                 "clew %s: %s%s%s, %zu node%s, workload %s, nemesis %s, seed %llu%s\nclew: "
                 "recording in %s\n",
                 CLEW_VERSION, info.system.c_str(), info.system_version.empty() ? "" : " ",
                 info.system_version.c_str(), test.nodes.size(), test.nodes.size() == 1 ? "" : "s",
                 test.workload.c_str(), info.nemesis.c_str(), static_cast<unsigned long long>(seed),
                 settings.empty() ? "" : (", servers with " + settings).c_str(),
                 dir.path().c_str());
  std::fflush(stdout);
  const auto body = [&]() -> int {
    try {
      return test_run(test, voice, system, dir, info, spec);
    } catch (const std::exception&) {
      const ErrorExit error = error_exit();
      const int code = report_error({error.code, redacted(error.message)});
      if (code == exit_environment && deliver_recorded_violation(test, voice, system, dir, spec))
        return exit_violation;
      redact_run(dir);
      return code;
    }
  };
  const bool elsewhere = test.ssh.is_used() || !test.existing.empty();
  // The simulator makes a sandbox of its own.
  const auto run = [&] {
    const int code = elsewhere || test.simulated ? run_outside(body) : run_in_sandbox({}, body);
    if (!is_cut_run(code)) return code;
    return run_outside([&] { return deliver_cut_run(test, voice, system, dir, spec, code); });
  };
  const Nanos limit = longest_run(test, spec);
  const std::optional<int> ended = loop == nullptr ? run() : loop->in_child(run, limit);
  const int code = ended.value_or(exit_unknown);
  const std::string trouble =
      ended ? "" : "the run had not ended after " + format_duration(limit) + ", and was stopped";
  if (!ended) std::fprintf(stderr, "clew: %s\n", trouble.c_str());
  miss_expected_secrets(true);
  redact_run(dir);  // Unless its process has, which may have been killed.
  miss_expected_secrets(false);
  make_sparse(dir.file("nodes"));
  if (code <= 3)  // Of "1.34.3 on etcd 3.5.16" its own.
    remember_run(info.system, info.system_version.substr(0, info.system_version.find(" on ")));
  // The results of a lone run are read by nobody.
  if (loop == nullptr) return {.exit_code = code, .folder = dir.path()};
  RunRecord record = finished_run(code, dir.path());
  if (!ended) record.message = trouble;
  return record;
}

// A problem with the store does not change the verdict.
void prune_job(const TestArguments& test, const Voice& voice) try {
  const Retention retention = test.keep.retention();
  const PruneTotals totals = prune_store(
      {.store = test.store, .job = job_folder(test)}, retention, [](const PruneStep& step) {
        if (step.action == PruneStep::Action::failed)
          std::fprintf(stderr, "clew: warning: cannot prune %s: %s\n", step.folder.c_str(),
                       step.reason.c_str());
      });
  if (!voice.quiet && totals.compressed + totals.deleted > 0)
    std::fprintf(stderr, "clew: %s\n", prune_summary(totals, retention, false).c_str());
} catch (const std::runtime_error& e) {
  std::fprintf(stderr, "clew: warning: cannot prune the store folder: %s\n", e.what());
}

void prepare(System& system, const TestArguments& test, const Voice& voice) {
  auto* face = dynamic_cast<HasVersions*>(&system);
  if (!voice.quiet) print_fetches_of(system);
  system.prepare(cache_dir());
  if (auto* described = dynamic_cast<HasDescription*>(&system))
    described->read_secrets(PlannedCluster(test));
  if (face == nullptr) return;
  need_upgradable(*face, test);
  for (const std::string& warning : face->servers().warnings())
    std::fprintf(stderr, "clew: %s\n", warning.c_str());
}

// Masks `argv` and all else that a run records or prints of `test`.
void mask_secrets(TestArguments& test, std::vector<std::string>& argv) {
  OptionMasker masker(shell_command(argv));
  masker.mask_recorded(test);
  argv = masker.words(argv, test);
}

// The checks that a run and a dry run share. They fetch nothing and start nothing.
std::unique_ptr<System> checked_system(const TestArguments& test) {
  (void)test.notify.limit();
  auto system = make_system(test);
  need_cluster_for_images(test, *system);
  warn_of_unused_operations(test);
  need_secrets(test);
  (void)known_issues_for(test);
  (void)resolve(test, *system, PlannedCluster(test), 0);
  redacting_errors([&] { need_local_programs(test, *system); });
  return system;
}

// A test whose options are checked, and whose servers are fetched.
class PreparedTest {
 public:
  PreparedTest(TestArguments test, const Voice& voice, std::vector<std::string> argv)
      : test_(std::move(test)), voice_(voice), argv_(std::move(argv)), ci_(test_.notify.ci) {
    mask_secrets(test_, argv_);
    system_ = checked_system(test_);
    test_.existing = nodes_with_access(test_);
    if (test_.simulated && !test_.replaces_lab)  // Before a server is fetched or compiled in vain.
      if (const std::string why = sim::why_no_simulation(); !why.empty())
        throw EnvironmentError("cannot simulate here: " + why);
    redacting_errors([&] { prepare(*system_, test_, voice_); });
    // Only now has a client program said whether it has a CAS.
    need_fit(test_.system, *system_, test_.workload,
             *make_workload(test_.workload, test_.workload_options));
    if (test_.replaces_lab) {
      need_writable_store(fs::path(test_.store) / job_folder(test_));
      announce_lab_fallback();
    }
  }

  int count() const { return test_.test_count; }

  RunRecord run(int number, RunLoop* loop) {
    std::optional<CiSection> section;
    if (count() > 1)
      section.emplace(ci_.host(),
                      "run " + std::to_string(number + 1) + " of " + std::to_string(count()));
    RunRecord run = one_run(test_, voice_, *system_,
                            test_.same_seed ? seed_ : seed_of_run(seed_, number), argv_, loop);
    section.reset();
    ci_.tell_run(run.folder);
    if (!test_.notify.on_finish.empty())
      run_on_finish(test_.notify.on_finish, finish_of(run.folder, run.exit_code),
                    test_.notify.limit());
    const bool was_interrupted =
        is_interrupt(run.exit_code) || (loop != nullptr && loop->interrupt() != 0);
    if (test_.keep.is_given() && !was_interrupted) prune_job(test_, voice_);
    return run;
  }

 private:
  TestArguments test_;
  const Voice& voice_;
  std::vector<std::string> argv_;
  Ci ci_;
  std::unique_ptr<System> system_;
  const std::uint64_t seed_ = test_.seed.value_or(random_seed());
};

}  // namespace

std::vector<KnownIssue> known_issues_for(const TestArguments& test) {
  std::vector<KnownIssue> all = known_issues_of(test.system);
  for (const auto& more : {read_known_issues(test.known_issues_file), test.known_issues})
    all.insert(all.end(), more.begin(), more.end());
  return all;
}

std::uint64_t seed_of_run(std::uint64_t seed, int run) {
  return run == 0 ? seed
                  : Rng::stream(seed, "run " + std::to_string(run)).next() % 1'000'000'000'000;
}

std::uint64_t random_seed() {
  std::random_device device;
  return (std::uint64_t{device()} << 32 | device()) % 1'000'000'000'000;  // Short enough to type.
}

std::string job_folder(const TestArguments& test) {
  return test.name.empty() ? title_of(test.system) + "-" + test.workload : test.name;
}

std::unique_ptr<System> prepared_system(const TestArguments& test, const Voice& voice) {
  auto system = checked_system(test);
  redacting_errors([&] { prepare(*system, test, voice); });
  return system;
}

void check_tests(const TestArguments& test, std::uint64_t seed) {
  const auto system = checked_system(test);
  if (const auto* described = dynamic_cast<const HasDescription*>(system.get()))
    described->try_client();
  (void)nodes_with_access(test);
  need_writable_store(fs::path(test.store) / job_folder(test));
  for (int run = 0; run < test.test_count; ++run)
    need_possible_faults(test, *system,
                         resolve(test, *system, PlannedCluster(test), seed_of_run(seed, run)));
}

std::vector<RunRecord> run_tests(TestArguments test, const Voice& voice,
                                 std::vector<std::string> argv) {
  PreparedTest prepared(std::move(test), voice, std::move(argv));
  if (prepared.count() == 1) return {prepared.run(0, nullptr)};
  std::vector<RunRecord> runs;
  RunLoop loop;
  loop.run({}, [&]() -> std::optional<RunLoop::Turn> {
    if (std::cmp_greater_equal(runs.size(), prepared.count())) return std::nullopt;
    return RunLoop::Turn{[&] { return prepared.run(static_cast<int>(runs.size()), &loop); },
                         [&](const RunRecord& run) { runs.emplace_back(run).results.reset(); }};
  });
  if (loop.interrupt() == 0) return runs;
  if (runs.empty()) runs.emplace_back();
  runs.back().exit_code = worse_exit_code(runs.back().exit_code, loop.interrupt());
  return runs;
}

RunRecord run_test(TestArguments test, const Voice& voice, std::vector<std::string> argv,
                   RunLoop& loop) {
  std::optional<PreparedTest> prepared;
  try {
    const std::stop_token stop = loop.stop();
    const InterruptibleWaits waits(stop);  // Fetching a server may take minutes.
    prepared.emplace(std::move(test), voice, std::move(argv));
  } catch (const std::exception&) {
    if (loop.interrupt() == 0) throw;
  }
  if (loop.interrupt() != 0 || !prepared) return finished_run(loop.interrupt(), std::nullopt);
  return prepared->run(0, &loop);
}

int worst_exit_code(const std::vector<RunRecord>& runs) {
  int code = 0;
  for (const RunRecord& run : runs) code = worse_exit_code(code, run.exit_code);
  return code;
}

void repeat_run(TestArguments& test, const RunInfo& run, const fs::path& folder) {
  // Older runs did not record their rate. It depends on --nemesis, which the schedule replaces.
  if (!test.rate) test.rate = default_load(test, *make_system(test)).rate;
  test.concurrency = run.concurrency;
  test.time_limit = run.time_limit;
  test.seed = run.seed;
  test.same_seed = true;
  test.recorded_settings = run.server_settings;
  const CoverageFile observed = read_coverage_file(folder);
  test.recorded_calibration = observed.calibration;
  test.recorded_load = observed.load.value_or(
      FittedLoad{.op_timeout = test.op_timeout, .rate = *test.rate, .clients = run.concurrency});
  test.keep = {};                            // It could delete the run that is replayed.
  test.notify.on_finish.clear();             // Nobody waits for the news of a replay.
  if (fs::exists(folder / "schedule.toml"))  // A run without faults has none.
    test.schedule = fs::absolute(folder / "schedule.toml").string();
}

void print_dry_run(TestArguments test, std::vector<std::string> argv) {
  mask_secrets(test, argv);
  const std::uint64_t seed = test.seed.value_or(random_seed());
  check_tests(test, seed);
  const auto system = make_system(test);
  std::printf("# %s\n", repeat_command(test, seed, argv).c_str());
  for (int run = 1; run < test.test_count; ++run)
    std::printf("# then, with faults of its own: %s\n",
                repeat_command(test, seed_of_run(seed, run), argv).c_str());
  const RunSpec spec = resolve(test, *system, PlannedCluster(test), seed);
  std::fputs(exam_comment(spec.exam).c_str(), stdout);
  if (spec.chooses_rounds())
    std::printf(
        "# In the time that is left, the run chooses among %zu scenarios by its coverage so far.\n"
        "# It plays some of the faults below between them. --schedule can play those alone.\n",
        spec.chosen_scenarios(spec.checks_recovery).size());
  std::printf("# These faults, in this order of their beginning:\n\n%s",
              schedule_to_toml(spec.schedule).c_str());
}

}  // namespace clew
