#include <algorithm>
#include <cstdio>

#include "harness/analysis/assemble.h"
#include "harness/campaigns/bugs/bisect_builds.h"
#include "harness/campaigns/bugs/collection.h"
#include "harness/campaigns/bugs/regression_suite.h"
#include "harness/campaigns/bugs/repetition.h"
#include "harness/campaigns/bugs/verify_fix.h"
#include "harness/cli/cache.h"
#include "harness/cli/images.h"
#include "harness/cli/options/manual.h"
#include "harness/cli/options/quantities.h"
#include "harness/cli/options/whereabouts.h"
#include "harness/cli/shell.h"
#include "harness/cli/simulated/lab_fallback.h"
#include "harness/cli/subcommand.h"
#include "harness/cli/test_runs.h"
#include "harness/error.h"
#include "harness/io/atomic_file.h"
#include "harness/io/regular_file.h"
#include "harness/lab/sandbox.h"
#include "harness/systems/described/described_system.h"
#include "harness/util/exit_codes.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"
#include "reports/wording.h"

namespace clew {
namespace {

class ReproduceCommand final : public Subcommand {
 public:
  static constexpr std::string_view name = "reproduce";
  static constexpr std::string_view summary =
      "run a published bug, or your own bug files as regression tests";
  static constexpr int rank = 5;

  void declare(OptionSet& options) override {
    options
        .add("bug", &bug_, "BUG",
             "a name from clew list bugs, a bug's TOML file, or a folder of them; with --bisect, "
             "the folder of a run that has a bug.toml")
        .required();
    options.add("builds", &builds_, "BUILD",
                "with --bisect: versions, programs or images, the oldest first");
    options.flag("--bisect", bisects_,
                 "name the first of the builds that shows the bug; without any, test the current "
                 "servers. The exit code suits git bisect run: 0 if the bug is not there, 1 if it "
                 "is, and 125 if clew cannot tell");
    options.flag("--fixed", fixed_,
                 "expect the bug to be gone: test the release or setting that avoids it, or your "
                 "current servers if the bug file names none");
    options.add("--test-count", &count_, "COUNT", "the number of runs, each with its own seed")
        .between(1, 100'000);
    options
        .add("--cluster", &cluster_, "PLACE",
             "where the nodes run: lab is this machine, and sim is the simulator. Without --seed "
             "or --test-count, the simulator tries the seeds 1 to 20 until the bug appears")
        .one_of({"lab", "sim"});
    options.add("--seed", &seed_, "NUMBER", "the seed of the first run; default: a random one");
    options.flag("--dry-run", dry_run_, "print the equivalent clew test command and start nothing");
    verify_.declare(options);
    options.group(whereabouts_group);
    options.add("--bin", &bin_, "PATH",
                "the server program to test, instead of the one that the bug file names");
    options.group();
    options.add_store(store_);
    options.add_report_size();
    options.add_progress();
  }

  void understand(const OptionSet& options) override {
    if (!seed_.empty()) (void)need_seed("--seed", seed_);
    (void)verify_.budget();
    if (!builds_.empty() && !bisects_)
      throw UsageError("unexpected argument '" + plain(builds_.front()) +
                       "'; to find the first bad build, add --bisect");
    if (bisects_ && (fixed_ || dry_run_ || (!builds_.empty() && !bin_.empty())))
      throw UsageError(std::string("--bisect does not go with ") +
                       (fixed_     ? "--fixed"
                        : dry_run_ ? "--dry-run"
                                   : "both builds and --bin") +
                       "; leave one out");
    is_count_given_ = options.given("--test-count");
    if (!options.given("--cluster")) cluster_.clear();
  }

  int run(const Invocation& call) override {
    if (cluster_.empty() && !dry_run_ && !why_no_sandbox().empty()) {
      announce_lab_fallback();
      lacks_lab_ = true;
    }
    const bool is_published = std::ranges::count(published_bugs(), bug_, &PublishedBug::name) > 0;
    std::error_code error;
    if (bisects_ && !is_published && std::filesystem::is_directory(bug_, error))
      bug_ = std::filesystem::path(bug_) / bug_file_name;
    if (bisects_) return bisect(single_test(), call);
    const bool is_folder = !is_published && std::filesystem::is_directory(bug_, error);
    if (is_folder && !dry_run_) std::filesystem::remove(junit_file(), error);
    std::vector<RegressionTest> tests = is_folder ? tests_in_folder() : std::vector{single_test()};
    for (RegressionTest& test : tests) {
      const std::vector<std::string> words = words_of(test, call);
      const TestArguments arguments = parse_options(words, test.file);
      if (fixed_ && !is_folder) need_cure(test.bug, arguments, is_published);
      if (!fixed_ && !test.bug.why_rate_is_void(arguments.simulated).empty())
        test.bug.recorded = {};  // The rate holds where it was measured.
      if (!dry_run_) continue;
      check_tests(arguments, 0);
      std::printf("%s\n", shell_command(words).c_str());
    }
    if (dry_run_) return 0;
    const bool is_verified = tests.front().bug.recorded.is_known() && (fixed_ || !is_count_given_);
    return is_folder || is_verified ? verify_all(tests, call) : run_counted(tests.front(), call);
  }

 private:
  std::filesystem::path junit_file() const {
    return std::filesystem::path(store_) / "reproduce-junit.xml";
  }

  RegressionTest single_test() const {
    std::filesystem::path file = bug_;
    if (!ascii_lower(bug_).ends_with(".toml") && bug_.find('/') == std::string::npos)
      file = unpack_bug(bug_, cache_dir() / "bugs");
    if (std::error_code error; !std::filesystem::exists(file, error))
      throw UsageError(bug_ +
                       ": no such file; give a bug's TOML file, a folder of them, or a name from "
                       "clew list bugs");
    return {file, read_bug(file)};
  }

  std::vector<RegressionTest> tests_in_folder() const {
    BugFolder folder = read_bug_folder(bug_);
    if (!folder.other_files.empty())
      std::fprintf(stderr, "clew: left out, as they have no [bug] table: %s\n",
                   plain(join(folder.other_files, ", "), 2000).c_str());
    return std::move(folder.tests);
  }

  // Without one, only servers of the user's own can have been fixed.
  static void need_cure(const PublishedBug& bug, const TestArguments& test, bool is_published) {
    if (bug.cure_text().empty() && !test.is_given("bin") && !bug.recorded.is_known() &&
        (is_published || !is_described(test.system)))
      throw UsageError("--fixed: no cure of " + bug.name + " is known; leave it out, or add --bin");
  }

  RunCommand command_of(const RegressionTest& test) const {
    RunCommand command = command_for(test.bug, fixed_, test.file);
    if (cluster_ == "sim" || (lacks_lab_ && command.find("cluster") == nullptr))
      command.set("cluster", "sim");
    if (const auto* own = command.find("cluster");
        cluster_ == "lab" && own != nullptr && own->value == "sim")
      command.erase({"cluster", "latency", "fsync-time", "start-faults", "true-timers"});
    if (!seed_.empty()) command.set("seed", seed_);
    if (bin_.empty()) return command;
    const TestArguments named = parse_options(command.arguments({"clew", "test"}), test.file);
    return command.set_program(named, bin_);
  }

  std::vector<std::string> words_of(const RegressionTest& test, const Invocation& call) const {
    return command_of(test).arguments({program_word(call.words), "test"});
  }

  // Neither a pass nor another failure shows that the bug is gone.
  int exit_code(const Verification& done, int worst) const {
    return fixed_ || done.reproduced > 0 || worst > 3 ? worst : 2;
  }

  int run_counted(const RegressionTest& single, const Invocation& call) const {
    const PublishedBug& bug = single.bug;
    const std::vector<std::string> words = words_of(single, call);
    TestArguments test = parse_options(words, single.file);
    test.store = store_;
    if (!fixed_ && !bug.images.empty() && !call.voice.quiet)
      for (const std::string& change :
           changed_images(bug.images, *prepared_system(test, call.voice)))
        std::fprintf(stderr, "clew: since this bug was found, %s\n", plain(change, 2000).c_str());
    // A seed fails each time, but only with the same binaries, so a bug's file cannot name one.
    constexpr std::uint64_t last_seed = 20;
    const bool searches = test.simulated && !fixed_ && !test.seed && !is_count_given_;
    const auto seed_of = [&, first = test.seed.value_or(random_seed())](std::uint64_t number) {
      return searches ? number + 1 : seed_of_run(first, static_cast<int>(number));
    };
    Verification done({}, searches ? last_seed : static_cast<std::uint64_t>(count_),
                      searches ? Verification::Goal::sighting : Verification::Goal::rate);
    int worst = 0;
    RunLoop loop;
    const auto run_one = [&](std::uint64_t number, const std::stop_token& /*stop*/) {
      test.seed = seed_of(number);
      RunRecord run = run_test(test, call.voice, words, loop);
      worst = worse_exit_code(worst, run.exit_code);
      return run;
    };
    repeat(loop, {seed_of, run_one, std::bind_front(&PublishedBug::shows_in, &bug)}, done);
    call.voice.json ? print_json(bug, done, {}) : print_text(bug, outcome_text(bug, done));
    return exit_code(done, worse_exit_code(worst, loop.interrupt()));
  }

  int bisect(const RegressionTest& test, const Invocation& call) const {
    if (!test.bug.recorded.is_known() && !is_count_given_)
      throw UsageError(test.file.string() +
                       " has no rate, so passes would show little; let clew minimize measure one, "
                       "or say by --test-count how many runs must pass");
    (void)parse_options(words_of(test, call), test.file);  // Its message names the file.
    return bisect_builds(
        {test.bug, check_of(test, call), builds_, static_cast<std::uint64_t>(count_),
         [&](const FixCheck& check, Verification& done) { run_verification(check, call, done); }},
        call.voice.json);
  }

  int verify_all(std::vector<RegressionTest>& tests, const Invocation& call) const {
    std::error_code ignored;  // The write reports it.
    std::filesystem::create_directories(store_, ignored);
    // At once, so that CI never reads an earlier pass.
    write_file_atomically(junit_file(), regression_junit(tests));
    int worst = 0;
    for (RegressionTest& test : tests) {
      verify(test, call);
      write_file_atomically(junit_file(), regression_junit(tests));
      worst = worse_exit_code(worst, test.exit_code);
      if (const int code = test.verification->error_code; is_interrupt(code)) break;
    }
    if (call.voice.json) return worst;
    std::fputs("\n", stdout);
    for (const RegressionTest& test : tests) print_row(plain(test.bug.name), test.result);
    print_row("junit", junit_file());
    return worst;
  }

  FixCheck check_of(const RegressionTest& test, const Invocation& call) const {
    return {.bug_file = test.file,
            .program = program_word(call.words),
            .command = command_of(test),
            .shows_bug = std::bind_front(&PublishedBug::shows_in, &test.bug),
            .seed = seed_.empty() ? random_seed() : need_seed("--seed", seed_),
            .store = store_};
  }

  void run_verification(const FixCheck& check, const Invocation& call, Verification& done) const {
    if (!call.voice.quiet)
      std::fprintf(stderr, "clew: %s, seed %s\n", plain(check.bug_file.string()).c_str(),
                   std::to_string(check.seed).c_str());
    try {
      verify_fix(check, verify_, call.voice, done);
    } catch (const EnvironmentError& error) {  // The other bugs or builds may have their servers.
      done.see(check.seed, {.outcome = RunOutcome::not_started, .message = error.what()}, false);
    }
  }

  void verify(RegressionTest& test, const Invocation& call) const {
    Verification& done =
        test.verification.emplace(test.bug.recorded, static_cast<std::uint64_t>(count_));
    run_verification(check_of(test, call), call, done);
    test.exit_code = exit_code(done, done.exit_code());
    test.result = done.sentence();
    if (call.voice.json) print_json(test.bug, done, done.to_value());
  }

  static TestArguments parse_options(const std::vector<std::string>& words,
                                     const std::filesystem::path& file) {
    try {
      return parse_test(words);
    } catch (const UsageError& e) { throw UsageError(file.string() + ": " + e.what()); }
  }

  std::string outcome_text(const PublishedBug& bug, const Verification& attempts) const {
    const auto of_runs = [&](std::uint64_t count) {
      return " in " + std::to_string(count) + " of " + std::to_string(attempts.runs()) +
             (attempts.runs() == 1 ? " run" : " runs");
    };
    std::string text = fixed_ ? (bug.cure_text().empty() ? "it" : bug.cure_text()) + " passed" +
                                    of_runs(attempts.passed)
                              : "reproduced" + of_runs(attempts.reproduced);
    if (fixed_ && attempts.reproduced > 0)
      text += "; the bug showed" + of_runs(attempts.reproduced);
    if (attempts.other_failures > 0)
      text +=
          "; a failure other than " + join(bug.findings, " or ") + of_runs(attempts.other_failures);
    if (is_interrupt(attempts.error_code)) return text + "; interrupted";
    if (!fixed_ && attempts.reproduced == 0) text += "; try --test-count 5";
    if (fixed_ && bug.cure_text().empty() && attempts.passed == attempts.runs())
      text += "; a race can pass by chance";
    return text;
  }

  static void print_row(const std::string& title, const std::string& text) {
    std::fputs(two_columns(title, plain(text, 4000), 8).c_str(), stdout);
  }

  void print_text(const PublishedBug& bug, const std::string& result) const {
    std::fputs("\n", stdout);
    print_row("bug", bug.name + ": " + bug.title);
    print_row("", bug.explanation);
    if (!bug.link.empty()) print_row("source", bug.link);
    if (!fixed_ && !bug.cure_text().empty())
      print_row("cure", bug.cure_text() + ", which --fixed runs");
    print_row("result", result);
  }

  void print_json(const PublishedBug& bug, const Verification& attempts,
                  const Value& verification) const {
    const auto number = [](std::uint64_t count) { return static_cast<std::int64_t>(count); };
    const Value document = Value::object({{"schema", "clew.reproduce/1"},
                                          {"bug", bug.name},
                                          {"title", bug.title},
                                          {"explanation", bug.explanation},
                                          {"link", bug.link},
                                          {"cure", bug.cure_text()},
                                          {"fixed", fixed_},
                                          {"runs", number(attempts.runs())},
                                          {"reproduced", number(attempts.reproduced)},
                                          {"passed", number(attempts.passed)},
                                          {"other_failures", number(attempts.other_failures)},
                                          {"verification", verification}});
    std::printf("%s\n", to_json(document).c_str());
  }

  std::string bug_{}, bin_{}, cluster_ = "lab", seed_{}, store_ = "store";
  std::vector<std::string> builds_{};
  int count_ = 1;
  bool bisects_ = false, fixed_ = false, dry_run_ = false, is_count_given_ = false,
       lacks_lab_ = false;
  VerifyOptions verify_{};
};

const Register<Subcommand, ReproduceCommand> reproduce_registered;

}  // namespace
}  // namespace clew
