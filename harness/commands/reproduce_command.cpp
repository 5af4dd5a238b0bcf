#include <algorithm>
#include <cstdio>

#include "harness/campaigns/bugs/collection.h"
#include "harness/cli/cache.h"
#include "harness/cli/options/manual.h"
#include "harness/cli/options/quantities.h"
#include "harness/cli/shell.h"
#include "harness/cli/subcommand.h"
#include "harness/cli/test_runs.h"
#include "harness/error.h"
#include "harness/io/regular_file.h"
#include "harness/util/text.h"
#include "reports/wording.h"

namespace clew {
namespace {

struct Attempts {
  std::int64_t runs = 0, reproduced = 0, passed = 0;
  std::int64_t other_failures = 0;
  bool interrupted = false;
};

Attempts count_attempts(const PublishedBug& bug, const std::vector<FinishedRun>& runs) {
  Attempts attempts{.runs = std::ssize(runs)};
  for (const FinishedRun& run : runs) {
    if (run.exit_code == 0) ++attempts.passed;
    if (run.exit_code == 130 || run.exit_code == 143) attempts.interrupted = true;
    if (run.exit_code != 1) continue;
    const Results results = results_from_json(read_regular_file(run.folder / "results.json"));
    ++(bug.shows_in(results) ? attempts.reproduced : attempts.other_failures);
  }
  return attempts;
}

// A seed fails each time, but only with the same binaries, so a bug's file cannot name one.
std::vector<FinishedRun> search_seeds(const PublishedBug& bug, TestArguments test,
                                      const Voice& voice, const std::vector<std::string>& words) {
  constexpr std::uint64_t last_seed = 20;
  std::vector<FinishedRun> runs;
  for (test.seed = 1; test.seed <= last_seed; ++*test.seed) {
    runs.push_back(run_tests(test, voice, words).front());
    if (runs.back().exit_code > 3 || count_attempts(bug, {runs.back()}).reproduced > 0) break;
  }
  return runs;
}

class ReproduceCommand final : public Subcommand {
 public:
  static constexpr std::string_view name = "reproduce";
  static constexpr std::string_view summary =
      "reproduce a published bug on the release that has it";
  static constexpr int rank = 5;

  void declare(OptionSet& options) override {
    options.add("bug", &bug_, "BUG", "a name from clew list bugs, or a TOML file").required();
    options.flag("--fixed", fixed_, "run the release or setting that cures it, which must pass");
    options.add("--test-count", &count_, "COUNT", "the number of runs, each with its own seed")
        .between(1, 100'000);
    options
        .add("--cluster", &cluster_, "PLACE",
             "sim: in virtual time; without --seed or --test-count, it tries the seeds 1 to 20 "
             "until the bug shows")
        .one_of({"lab", "sim"});
    options.add("--seed", &seed_, "NUMBER", "the seed of the first run; random by default");
    options.flag("--dry-run", dry_run_, "print the equivalent clew test command and start nothing");
    options.add_store(store_);
    options.add_report_size();
    options.add_progress();
  }

  void understand(const OptionSet& options) override {
    if (!seed_.empty()) (void)need_seed("--seed", seed_);
    searches_ = cluster_ == "sim" && !fixed_ && seed_.empty() && !options.given("--test-count");
  }

  int run(const Invocation& call) override {
    constexpr std::size_t largest_file = 1 << 20;
    const std::filesystem::path file = bug_file();
    const PublishedBug bug =
        parse_bug(read_regular_file(std::filesystem::weakly_canonical(file), largest_file), file);
    if (fixed_ && bug.cure_text().empty())
      throw UsageError("--fixed: no cure of " + bug.name + " is known; leave it out");
    std::vector<std::string> words = test_words(bug, fixed_, file);
    words.insert(words.begin(), program_word(call.words));
    if (cluster_ == "sim") words.emplace_back("--cluster=sim");
    if (!seed_.empty()) words.push_back("--seed=" + seed_);
    TestArguments test = parse_options(words, file);
    if (dry_run_) {
      check_tests(test, 0);
      std::printf("%s\n", shell_command(words).c_str());
      return 0;
    }
    test.test_count = count_;
    test.store = store_;
    const std::vector<FinishedRun> runs =
        searches_ ? search_seeds(bug, test, call.voice, words) : run_tests(test, call.voice, words);
    const Attempts attempts = count_attempts(bug, runs);
    call.voice.json ? print_json(bug, attempts) : print_text(bug, attempts);
    const int worst = worst_exit_code(runs);
    // Neither a pass nor another failure shows that the bug is gone.
    return fixed_ || attempts.reproduced > 0 || worst > 3 ? worst : 2;
  }

 private:
  std::filesystem::path bug_file() const {
    if (!ascii_lower(bug_).ends_with(".toml")) return unpack_bug(bug_, cache_dir() / "bugs");
    if (std::error_code error; !std::filesystem::exists(bug_, error))
      throw UsageError(bug_ +
                       ": no such file; give a bug's TOML file, or a name from clew list bugs");
    return bug_;
  }

  static TestArguments parse_options(const std::vector<std::string>& words,
                                     const std::filesystem::path& file) {
    try {
      return parse_test(words);
    } catch (const UsageError& e) { throw UsageError(file.string() + ": " + e.what()); }
  }

  std::string outcome_text(const PublishedBug& bug, const Attempts& attempts) const {
    const auto of_runs = [&](std::int64_t count) {
      return " in " + std::to_string(count) + " of " + std::to_string(attempts.runs) +
             (attempts.runs == 1 ? " run" : " runs");
    };
    std::string text = fixed_ ? bug.cure_text() + " passed" + of_runs(attempts.passed)
                              : "reproduced" + of_runs(attempts.reproduced);
    if (fixed_ && attempts.reproduced > 0)
      text += "; the bug showed" + of_runs(attempts.reproduced);
    if (attempts.other_failures > 0)
      text +=
          "; a failure other than " + join(bug.findings, " or ") + of_runs(attempts.other_failures);
    if (attempts.interrupted) return text + "; interrupted";
    if (!fixed_ && attempts.reproduced == 0) text += "; try --test-count 5";
    return text;
  }

  void print_text(const PublishedBug& bug, const Attempts& attempts) const {
    const auto row = [](const std::string& title, const std::string& text) {
      std::fputs(two_columns(title, plain(text, 4000), 8).c_str(), stdout);
    };
    std::fputs("\n", stdout);
    row("bug", bug.name + ": " + bug.title);
    row("", bug.explanation);
    row("source", bug.link);
    if (!fixed_ && !bug.cure_text().empty()) row("cure", bug.cure_text() + ", which --fixed runs");
    row("result", outcome_text(bug, attempts));
  }

  void print_json(const PublishedBug& bug, const Attempts& attempts) const {
    const Value document = Value::object({{"schema", "clew.reproduce/1"},
                                          {"bug", bug.name},
                                          {"title", bug.title},
                                          {"explanation", bug.explanation},
                                          {"link", bug.link},
                                          {"cure", bug.cure_text()},
                                          {"fixed", fixed_},
                                          {"runs", attempts.runs},
                                          {"reproduced", attempts.reproduced},
                                          {"passed", attempts.passed},
                                          {"other_failures", attempts.other_failures}});
    std::printf("%s\n", to_json(document).c_str());
  }

  std::string bug_{}, cluster_ = "lab", seed_{}, store_ = "store";
  int count_ = 1;
  bool fixed_ = false, dry_run_ = false, searches_ = false;
};

const Register<Subcommand, ReproduceCommand> reproduce_registered;

}  // namespace
}  // namespace clew
