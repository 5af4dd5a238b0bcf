#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <deque>
#include <map>
#include <set>

#include "harness/analysis/assemble.h"
#include "harness/campaigns/batch/batch_folder.h"
#include "harness/campaigns/batch/failure_history.h"
#include "harness/campaigns/batch/matrix.h"
#include "harness/campaigns/batch/publisher.h"
#include "harness/campaigns/bugs/repetition.h"
#include "harness/campaigns/launcher/run_journal.h"
#include "harness/campaigns/launcher/test_identity.h"
#include "harness/campaigns/shards/shard.h"
#include "harness/cli/batched_tests.h"
#include "harness/cli/deliver.h"
#include "harness/cli/error_exit.h"
#include "harness/cli/options/quantities.h"
#include "harness/cli/options/run_command.h"
#include "harness/cli/preflight.h"
#include "harness/cli/shell.h"
#include "harness/cli/status/ci.h"
#include "harness/cli/status/hook.h"
#include "harness/cli/subcommand.h"
#include "harness/cli/test_runs.h"
#include "harness/error.h"
#include "harness/finding_in_group.h"
#include "harness/io/atomic_file.h"
#include "harness/systems/described/described_system.h"
#include "harness/util/exit_codes.h"
#include "harness/util/fd.h"
#include "harness/util/nearest.h"
#include "harness/util/program_name.h"
#include "harness/util/text.h"
#include "harness/value.h"
#include "reports/results/causes.h"
#include "reports/results/fingerprint.h"
#include "reports/results/waivers.h"
#include "reports/wording.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

struct TestAllArguments {
  std::string file{};  // Empty for the runs of `clew test`.
  std::string publish{};
  ShardOptions shards{};
  bool keep_going = true, dry_run = false;
  int rerun_on_fail = 0;
  std::optional<std::string> store{};
  std::optional<std::uint64_t> seed{};
  std::optional<Nanos> budget{};
  Notify notify{};
};

// While it lives, what a run prints goes nowhere: it is told in another form.
class SilentStdout {
 public:
  SilentStdout() : kept_(::fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 3)) {
    std::fflush(stdout);
    const Fd null(::open("/dev/null", O_WRONLY | O_CLOEXEC));
    if (!kept_ || !null || ::dup2(null.get(), STDOUT_FILENO) < 0)
      throw EnvironmentError(errno_text("dup2(/dev/null)", errno));
  }
  ~SilentStdout() {
    std::fflush(stdout);
    ::dup2(kept_.get(), STDOUT_FILENO);
  }
  SilentStdout(const SilentStdout&) = delete;
  SilentStdout& operator=(const SilentStdout&) = delete;

 private:
  Fd kept_;
};

// As its results will name it, if it comes so far.
std::string job_of(const TestArguments& test) {
  Results results;
  results.system = title_of(test.system);
  results.workload = test.workload;
  results.nemesis = test.nemesis;
  return job_name(results);
}

// Of the findings with this fingerprint; null unless each is waived.
const KnownIssue* waiver_of_all(const Results& results, const std::string& fingerprint) {
  const KnownIssue* issue = nullptr;
  for (const RuledFinding& finding : results.findings) {
    if (finding.signature.fingerprint != fingerprint) continue;
    if (!finding.waiver) return nullptr;
    issue = &*finding.waiver;
  }
  return issue;
}

// Starts one run as `clew test` does. Whatever goes wrong with it is its result.
RunRecord run_one(const TestArguments& test, Voice voice, const std::vector<std::string>& words,
                  RunLoop& loop) try {
  const SilentStdout silent;
  voice.json = false;
  RunRecord run = run_test(test, voice, words, loop);
  if (!run.results && run.exit_code == exit_valid) run.exit_code = exit_internal;
  return run;
} catch (const std::exception&) {
  const ErrorExit error = error_exit();
  RunRecord refused = finished_run(error.code, std::nullopt);
  refused.message = error.message;
  return refused;
}

class TestAll {
 public:
  TestAll(const TestAllArguments& arguments, const Voice& voice, Matrix matrix)
      : arguments_(arguments),
        voice_(voice),
        matrix_(std::move(matrix)),
        whole_(matrix_.runs.size()),
        started_(utc_stamp(std::chrono::system_clock::now())),
        failure_history_(started_),
        ci_(arguments.notify.ci),
        utf8_(utf8_locale()),
        publisher_(arguments.publish, arguments.notify.limit()) {
    batch_.name = arguments.shards.batch;
    batch_.file = arguments.file;
    batch_.shard = arguments.shards.shard;
    matrix_.runs = shard_of(std::move(matrix_.runs), batch_.shard);
    if (arguments.budget)  // Every combination gets a run before any gets a second.
      std::ranges::stable_sort(matrix_.runs, {}, &PlannedRun::repetition);
    batch_.started = started_;
    batch_.seed = matrix_.seed;
    batch_.planned = matrix_.runs.size();
  }

  // What all() would do, and the call that does exactly that.
  int list() const {
    std::vector<std::string> same{std::string(program_name()), "test-all", arguments_.file,
                                  "--seed=" + std::to_string(matrix_.seed)};
    if (!batch_.shard.empty()) same.push_back("--shard=" + batch_.shard);
    if (arguments_.budget)
      same.push_back(
          "--budget=" + std::to_string(*arguments_.budget / std::chrono::milliseconds(1)) + "ms");
    if (arguments_.store) same.push_back("--store=" + *arguments_.store);
    Nanos length{};
    for (const PlannedRun& run : matrix_.runs) length += run.length();
    if (!batch_.name.empty()) BatchFolder::need_same_plan(matrix_.store, batch_);
    need_writable_store(fs::path(matrix_.store) / "test-all");
    const int code = check_runs();
    const std::string command = arguments_.file.empty() ? "" : shell_command(same);
    if (voice_.json) return worse_exit_code(list_json(command, length), code);
    for (const PlannedRun& run : matrix_.runs)
      std::printf("[%zu/%zu] %s\n", run.number, whole_, shell_command(run.words).c_str());
    std::printf("# %s, about %s in all%s%s\n", counted(matrix_.runs.size(), "run").c_str(),
                format_duration(length).c_str(),
                command.empty() ? "" : "; to start them with the same seeds: ", command.c_str());
    return code;
  }

  int all() {
    BatchFolder folder = make_folder();
    folder_ = folder.path();
    const Nanos limit = arguments_.notify.limit();
    if (!voice_.quiet)
      std::fprintf(stderr, "clew: %s of %s, seeds derived from %llu\n",
                   counted(matrix_.runs.size(), "run").c_str(),
                   (arguments_.file.empty() ? matrix_.runs.front().title : arguments_.file).c_str(),
                   static_cast<unsigned long long>(matrix_.seed));
    if (!batch_.name.empty()) identify_builds();
    journal_.emplace(folder.journal(), std::bind_front(&TestAll::resume, this));
    report_resumed();
    RunLoop loop(arguments_.budget ? began_ + *arguments_.budget : Deadline::max());
    loop.run({}, [&] { return next_turn(loop); });
    batch_.exit_code = worse_exit_code(batch_.exit_code, loop.interrupt());
    finish(folder);
    publisher_.publish(folder_);
    for (const std::string& left : publisher_.left())
      std::fprintf(stderr, "clew: warning: %s is not published\n", left.c_str());
    if (!arguments_.notify.on_finish.empty())
      run_on_finish(arguments_.notify.on_finish, finish_of_batch(), limit);
    return batch_.exit_code;
  }

 private:
  // Reports each plan that would be refused, once. Returns the exit code that all() would have.
  int check_runs() const {
    int code = 0;
    std::set<std::string> checked;
    for (const PlannedRun& run : matrix_.runs) {
      if (!checked.insert(run.title).second) continue;
      try {
        check_tests(run.arguments, run.seed);
      } catch (const std::exception&) {
        const ErrorExit error = error_exit();
        code = worse_exit_code(code, error.code);
        std::fprintf(stderr, "clew: [%zu/%zu] %s: %s\n", run.number, whole_, run.title.c_str(),
                     error.message.c_str());
      }
    }
    return code;
  }

  int list_json(const std::string& same, Nanos length) const {
    Value::List runs;
    for (const PlannedRun& run : matrix_.runs)
      runs.push_back(Value::object({{"number", static_cast<std::int64_t>(run.number)},
                                    {"title", run.title},
                                    {"seed", std::to_string(run.seed)},
                                    {"command", shell_command(run.words)}}));
    const Value plan = Value::object({{"schema", "clew.plan/1"},
                                      {"seed", std::to_string(matrix_.seed)},
                                      {"length_ns", std::int64_t{length.count()}},
                                      {"command", same},
                                      {"runs", std::move(runs)}});
    std::printf("%s\n", to_json(plan).c_str());
    return 0;
  }

  BatchFolder make_folder() {
    const bool shared = !batch_.name.empty();
    BatchFolder folder = shared ? BatchFolder::of_shard(matrix_.store, batch_)
                                : BatchFolder::of_time(matrix_.store, started_);
    if (!matrix_.text.empty()) write_file_atomically(folder.path() / "matrix.toml", matrix_.text);
    if (shared) return folder;
    try {
      relink_atomically(folder.path().parent_path() / "latest", folder.path().filename());
    } catch (const EnvironmentError& e) { batch_.warnings.emplace_back(e.what()); }
    return folder;
  }

  TestArguments arguments_of(const PlannedRun& planned) const {
    TestArguments test = planned.arguments;
    test.notify.ci = "none";  // All of them are told together.
    test.known_issues = matrix_.issues;
    return test;
  }

  // Before the loop takes the signals, since it may fetch servers.
  void identify_builds() {
    std::map<std::string, ServerBuild*> known;
    for (const PlannedRun& run : matrix_.runs) {
      if (build_of_.contains(run.title)) continue;
      build_of_[run.title] = &builds_.emplace_back();
      try {
        const auto system = prepared_system(run.arguments, voice_);
        const auto [same, is_new] = known.try_emplace(
            digest_of_named_files(run.arguments, *system) + run.arguments.ssh.cluster +
                (run.arguments.runs_already ? " existing" : ""),
            &builds_.back());
        if (is_new) *same->second = ServerBuild(run.arguments, *system);
        build_of_[run.title] = same->second;
      } catch (const std::runtime_error&) {}  // Its runs report that.
    }
  }

  TestIdentity identity_of(const PlannedRun& planned) const {
    return {arguments_of(planned), *build_of_.at(planned.title)};
  }

  bool resume(const Value& line, const RunStamp& stamp) {
    if (batch_.name.empty() || !is_finished_run(line)) return false;
    const BatchRun run = batch_run_from_json(line, matrix_.store);
    const auto planned = std::ranges::find(matrix_.runs, run.number, &PlannedRun::number);
    if (planned == matrix_.runs.end() || done_.contains(run.number)) return false;
    if (planned->seed != run.seed || !identity_of(*planned).is_of(stamp)) {
      ++outdated_;
      return false;
    }
    done_.insert(run.number);
    count_in(run);
    return true;
  }

  void report_resumed() const {
    if (!voice_.quiet && !done_.empty())
      std::fprintf(stderr, "clew: %s of them are done; going on with the others\n",
                   grouped(done_.size()).c_str());
    if (!voice_.quiet && outdated_ > 0)
      std::fprintf(stderr,
                   "clew: repeating %s of this batch, since clew cannot show that the servers and "
                   "options are the same\n",
                   counted(outdated_, "run").c_str());
  }

  std::optional<RunLoop::Turn> next_turn(RunLoop& loop) {
    while (next_ < matrix_.runs.size() && !has_given_up_) {
      const PlannedRun& planned = matrix_.runs[next_++];
      if (done_.contains(planned.number)) continue;
      if (loop.has_time_for(planned.length())) {
        const auto section = std::make_shared<std::optional<CiSection>>();
        return RunLoop::Turn{[&, section] {
                               section->emplace(ci_.host(), "clew " + planned.title + " (" +
                                                                std::to_string(planned.number) +
                                                                " of " + std::to_string(whole_) +
                                                                ")");
                               return run_one(arguments_of(planned), voice_, planned.words, loop);
                             },
                             [&, section](const RunRecord& record) {
                               const BatchRun run = placed(record, planned, loop);
                               section->reset();
                               learn(run);
                             }};
      }
      ++beyond_.runs;
      beyond_.titles.insert(planned.title);
    }
    return std::nullopt;
  }

  void learn(const BatchRun& run) {
    count_in(run);
    tell(run);
    journal_->add(batch_run_value(run), run.stamp);
    if (!run.folder.empty()) publisher_.publish(run.folder);
    has_given_up_ =
        (run.counted_exit_code() != 0 && !arguments_.keep_going) || !journal_->failure().empty();
  }

  void count_in(const BatchRun& run) {
    batch_.exit_code = worse_exit_code(batch_.exit_code, run.counted_exit_code());
    batch_.runs.push_back(run);
  }

  BatchRun placed(const RunRecord& record, const PlannedRun& planned, RunLoop& loop) {
    BatchRun run{
        record,      planned.number, planned.repetition, planned.title, job_of(planned.arguments),
        planned.seed};
    if (!batch_.name.empty()) run.stamp = identity_of(planned).stamp(record);
    if (!run.results) return run;
    run.job = job_name(*run.results);
    // A batch lists it as a failure that is waived.
    if (run.exit_code == 0 && is_waived(*run.results)) run.exit_code = exit_violation;
    classify(run, planned.of_plan);
    if (run.exit_code == exit_violation && !run.excused() && arguments_.rerun_on_fail > 0 &&
        loop.has_time_for(planned.length()))
      run.reproduction = reproduce(run, arguments_of(planned), planned, loop);
    return run;
  }

  void classify(BatchRun& run, std::size_t window) {
    const std::string today =
        started_.substr(0, 4) + "-" + started_.substr(4, 2) + "-" + started_.substr(6, 2);
    for (const std::string& fingerprint : fingerprints(*run.results)) {
      Failure failure{.fingerprint = fingerprint,
                      .novelty = failure_history_.novelty(fs::path(run.folder).parent_path(),
                                                          *run.results, fingerprint, window),
                      .cause = join(violation_causes(*run.results, fingerprint), "+")};
      // What is no finding, such as a gate, can be waived only here.
      const KnownIssue* issue = issue_of(matrix_.issues, fingerprint, run.results->options, today);
      if (issue != nullptr) used_.push_back(issue);
      if (const KnownIssue* own = waiver_of_all(*run.results, fingerprint)) issue = own;
      if (issue != nullptr) {
        failure.issue = issue->reason;
        failure.expired = issue->has_expired(today);
      } else if (was_ended_by_known_issue(*run.results)) {
        failure.issue = waiver_reasons(*run.results);
      }
      run.failures.push_back(std::move(failure));
    }
    for (const RuledFinding& finding : run.results->findings)
      for (const KnownIssue& issue : matrix_.issues)
        if (issue.is_for_options(run.results->options) && matches(issue, finding))
          used_.push_back(&issue);
  }

  // Same seed, same faults at the same events: a rate, and never a pardon.
  Reproduction reproduce(const BatchRun& run, TestArguments test, const PlannedRun& planned,
                         RunLoop& loop) {
    repeat_run(test, read_run_info(run.folder), run.folder);
    if (!test.schedule.empty()) {
      // Its own command to repeat it, which also keeps it out of the history of the plan.
      const fs::path schedule = fs::path(run.folder) / "schedule.toml";
      test.given = RunCommand(test).erase({"nemesis"}).set("schedule", schedule).stored_options();
    }
    Verification again({}, static_cast<std::uint64_t>(arguments_.rerun_on_fail),
                       Verification::Goal::rate);
    const auto run_again = [&](std::uint64_t number, const std::stop_token& /*stop*/) {
      if (!voice_.quiet)
        std::fprintf(stderr, "clew: again, %d of %d\n", static_cast<int>(number) + 1,
                     arguments_.rerun_on_fail);
      return run_one(test, voice_, planned.words, loop);
    };
    repeat(loop,
           {.seed_of = [&](std::uint64_t /*number*/) { return run.seed; },
            .run = run_again,
            .shows_bug = [&](const Results& it) { return fail_alike(*run.results, it); },
            .limits = {.end = loop.end_of_budget() - planned.length()}},
           again);
    return again.reproduction();
  }

  void tell(const BatchRun& run) {
    const std::string json = batch_run_json(run);
    const std::string text = voice_.json ? json : batch_run_text(run, whole_, utf8_);
    std::fputs(text.c_str(), stdout);
    std::fflush(stdout);
    if (run.results && !run.excused()) ci_.annotate(*run.results);
  }

  // Only who ran all of the matrix can say so.
  void warn_of_unused_issues() {
    if (batch_.runs.size() < whole_) return;
    for (const KnownIssue& issue : matrix_.issues)
      if (std::find(used_.begin(), used_.end(), &issue) == used_.end())
        batch_.warnings.push_back("no run failed as the known issue " + issue.fingerprint + " (" +
                                  issue.reason + "): is it fixed?");
  }

  void warn_of_left_out_runs() {
    const std::vector<std::string>& left_out = failure_history_.left_out();
    const std::size_t named = std::min<std::size_t>(left_out.size(), 5);
    batch_.warnings.insert(batch_.warnings.end(), left_out.begin(),
                           left_out.begin() + static_cast<std::ptrdiff_t>(named));
    if (named < left_out.size())
      batch_.warnings.push_back("and " + counted(left_out.size() - named, "run") + " more");
  }

  // The totals and the exit code stand even if nothing can be written.
  void finish(const BatchFolder& folder) {
    note_budget(batch_, beyond_);
    warn_of_unused_issues();
    warn_of_left_out_runs();
    const auto lacks_room = [this](const std::string& error) {
      if (!contains(batch_.warnings, error)) batch_.warnings.push_back(error);
      batch_.exit_code = worse_exit_code(batch_.exit_code, exit_environment);
    };
    if (!journal_->failure().empty()) lacks_room(journal_->failure());
    try {
      if (beyond_.runs > 0) folder.end_at_budget(batch_, beyond_);
      write_batch_files(folder_, batch_);
    } catch (const EnvironmentError& error) { lacks_room(error.what()); }
    tell_batch(batch_, folder_, voice_.json);
    if (std::error_code none; fs::exists(folder_ / "summary.md", none))
      ci_.summary(folder_ / "summary.md", batch_.exit_code != 0);
  }

  Finish finish_of_batch() const {
    Finish finish{.run = folder_, .verdict = "error", .exit_code = batch_.exit_code};
    if (batch_.exit_code == 0 || batch_.exit_code == exit_gate_failed) finish.verdict = "valid";
    if (batch_.exit_code == exit_violation) finish.verdict = "invalid";
    if (batch_.exit_code == exit_unknown) finish.verdict = "unknown";
    if (is_interrupt(batch_.exit_code)) finish.verdict = "interrupted";
    finish.report = folder_ / "summary.md";
    finish.results = folder_ / "batch.jsonl";
    return finish;
  }

  const TestAllArguments& arguments_;
  const Voice& voice_;
  Matrix matrix_;
  std::size_t whole_;
  std::string started_;
  FailureHistory failure_history_;
  Ci ci_;
  bool utf8_;
  Publisher publisher_;
  fs::path folder_{};
  std::vector<const KnownIssue*> used_{};
  Deadline began_ = Clock::now();
  Batch batch_{};
  std::deque<ServerBuild> builds_{};
  std::map<std::string, const ServerBuild*> build_of_{};  // By the title of a run.
  std::optional<RunJournal> journal_{};
  std::set<std::size_t> done_{};
  std::size_t next_ = 0, outdated_ = 0;
  BeyondBudget beyond_{};
  bool has_given_up_ = false;
};

class TestAllCommand final : public Subcommand {
 public:
  static constexpr std::string_view name = "test-all";
  static constexpr std::string_view summary =
      "run a matrix of systems, workloads, faults and seeds";
  static constexpr int rank = 3;

  void declare(OptionSet& options) override {
    options.add("file", &all_.file, "FILE", "the matrix, a TOML file; see docs/guides/ci.md")
        .required();
    all_.shards.declare(options);
    options.add(
        "--publish", &all_.publish, "COMMAND",
        "a shell command that copies each finished run elsewhere. It gets the run's folder in "
        "CLEW_RUN and its path within the store folder in CLEW_PLACE. clew tries it up to three "
        "times");
    options.flag("--keep-going,!--no-keep-going", all_.keep_going, "continue after a failed run")
        .shown_default("true");
    options
        .add("--rerun-on-fail", &all_.rerun_on_fail, "COUNT",
             "replay each violation this many times and report how often it recurs")
        .between(0, 10'000);
    options.add(
        "--budget", &budget_, "DURATION",
        "the time limit of the whole matrix; no run starts that would exceed it. Every combination "
        "runs once before any runs twice. If one never runs, the exit code is 2");
    options.flag("--dry-run", all_.dry_run, "print the runs and start none");
    options.add("--store", &all_.store, "FOLDER",
                "the folder in which runs are stored; it overrides the one in the matrix file");
    options.add("--seed", &all_.seed, "NUMBER",
                "the seed from which the seeds of all runs are derived; default: the one in the "
                "matrix file, or else a random one");
    add_notify(options, all_.notify);
    options.add_report_size();
    options.add_progress();
    options.footer(
        "The exit code is that of the worst run. From worst to best, the order is 1, interrupted, "
        "255, 4, 2, 3, 0. A failure that matches a [[known_issue]] does not count. A failure that "
        "does not recur in a rerun still counts, since most such bugs are rare races.");
  }

  void understand(const OptionSet& /*options*/) override {
    all_.shards.resolve();
    if (budget_) all_.budget = need_duration("--budget", *budget_);
  }

  int run(const Invocation& call) override {
    TestAll test(all_, call.voice,
                 read_matrix(all_.file, all_.seed, all_.store, all_.shards.batch));
    return all_.dry_run ? test.list() : test.all();
  }

 private:
  TestAllArguments all_{};
  std::optional<std::string> budget_{};
};

class TestsAsMatrix final : public BatchedTests {
 public:
  static constexpr std::string_view name = "matrix";
  static constexpr std::string_view summary = "the runs of --test-count as a matrix";

  void declare(OptionSet& options) override {
    options.group(shards_group);
    shards_.declare(options);
    options.group();
  }
  bool is_wanted() const override { return !shards_.shard.empty() || !shards_.batch.empty(); }

  int run(const TestArguments& test, const Invocation& call, bool is_dry_run) override {
    shards_.resolve();
    shards_.need_batch();
    // --on-finish stays with each run, as without a batch.
    TestAllArguments arguments{.shards = shards_};
    arguments.notify.ci = test.notify.ci;
    TestAll all(arguments, call.voice, matrix_of(test, program_word(call.words), shards_.batch));
    return is_dry_run ? all.list() : all.all();
  }

 private:
  ShardOptions shards_{};
};

const Register<Subcommand, TestAllCommand> test_all_registered;
const Register<BatchedTests, TestsAsMatrix> tests_as_matrix_registered;

}  // namespace
}  // namespace clew
