#include <algorithm>
#include <cstdio>

#include "harness/campaigns/explore/search.h"
#include "harness/campaigns/explore/search_folder.h"
#include "harness/campaigns/launcher/test_identity.h"
#include "harness/campaigns/shards/shard.h"
#include "harness/cli/options/chosen_system.h"
#include "harness/cli/options/quantities.h"
#include "harness/cli/shell.h"
#include "harness/cli/subcommand.h"
#include "harness/cli/test_runs.h"
#include "harness/error.h"
#include "harness/store/store.h"
#include "harness/systems/described/described_system.h"
#include "reports/wording.h"

namespace clew {
namespace {

// Shows a search on stderr, and keeps its files up to date.
class SearchDisplay {
 public:
  SearchDisplay(const Voice& voice, const RunDir& dir) : voice_(voice), dir_(dir) {}

  void update(const Exploration& now, bool has_news) {
    constexpr Nanos save_interval = std::chrono::seconds(30);
    if (has_news || now.took >= saved_ + save_interval) {
      saved_ = now.took;
      try {
        explore::write_search_files(now, dir_.path());
      } catch (const EnvironmentError&) {}  // The last try reports it.
    }
    const bool is_new = announced_ < now.findings.size();
    for (; announced_ < now.findings.size(); ++announced_)
      if (voice_.progress != ProgressStyle::json)
        print("found " + plain(now.findings[announced_].title()) + "\n");
    if (voice_.progress == ProgressStyle::terminal) return print(exploration_progress(now));
    if (!is_new && now.took < printed_ + voice_.progress_interval) return;
    printed_ = now.took;
    print((voice_.progress == ProgressStyle::json ? exploration_progress_json(now)
                                                  : exploration_progress(now)) +
          "\n");
  }

  void finish() const {
    if (voice_.progress == ProgressStyle::terminal) print("");
  }

 private:
  void print(const std::string& text) const {
    if (voice_.quiet) return;
    std::fprintf(stderr, "%s%s",
                 voice_.progress == ProgressStyle::terminal ? "\r\033[K"
                 : voice_.progress == ProgressStyle::lines  ? "clew: "
                                                            : "",
                 text.c_str());
  }

  const Voice& voice_;
  const RunDir& dir_;
  Nanos saved_{}, printed_{};
  std::size_t announced_ = 0;
};

class ExploreCommand final : public Subcommand {
 public:
  static constexpr std::string_view name = "explore";
  static constexpr std::string_view summary =
      "search many runs for bugs, and minimize each finding";
  static constexpr int rank = 2;

  void declare(OptionSet& options) override {
    options.add("system", &system_, "SYSTEM", "the system under test, as for clew test").required();
    options.add("--budget", &budget_text_, "DURATION", "how long to search, in real time");
    options
        .add("--jobs", &jobs_, "COUNT",
             "the number of runs at a time; 0 means one per core in the simulator, and one in the "
             "lab")
        .between(0, 1024);
    options.add("--seed", &seed_, "NUMBER",
                "the seed from which the search generates its runs; default: a random one");
    options.add("--minimize-for", &minimize_text_, "DURATION",
                "the time to spend on each finding, to minimize it and measure how often it "
                "recurs; 0 skips that; default: a quarter of --budget, at most 2m");
    options.add("--corpus", &corpus_, "FILE",
                "the memory that searches share in this file. A search goes on where the others "
                "ended, tries their findings first, says which of its own are new, and compares "
                "its build with the one before");
    options.add("--gate", &gate_, "GATE",
                "with regression, exit with 3 if this build is significantly slower to fail over, "
                "restart, catch up, transfer or join than the one before it in --corpus");
    options.flag("--fail-fast", fail_fast_, "end the search at its first finding");
    options.flag("--confirm", confirm_,
                 "after the search, repeat each finding five times in the lab, and report how "
                 "often it recurs there");
    shards_.declare(options);
    options.add_store(store_);
    options.add_progress();
    options.allow_others();
    options.footer(
        "The command also takes the options of clew test, such as --nodes, --workload and "
        "--nemesis. The search does not vary an option that you give. It runs in the simulator "
        "unless you give --cluster lab.");
  }

  void understand(const OptionSet& /*options*/) override {
    budget_ = need_duration("--budget", budget_text_);
    minimize_for_ = minimize_text_.empty()  ? std::min<Nanos>(budget_ / 4, std::chrono::minutes(2))
                    : minimize_text_ == "0" ? Nanos{0}
                                            : need_duration("--minimize-for", minimize_text_);
    if (!seed_.empty()) (void)need_seed("--seed", seed_);
    if (!gate_.empty() && gate_ != "regression")
      throw UsageError("--gate " + plain(gate_, 60) +
                       " is for clew test; a search has only --gate regression");
    if (!gate_.empty() && corpus_.empty())
      throw UsageError("--gate regression compares with the build before; add --corpus FILE");
    shards_.resolve();
    shards_.need_batch();
    shards_.shard = shards_.batch.empty() ? "" : parse_shard(shards_.shard).text();
  }

  int run(const Invocation& call) override {
    explore::Subject subject(test_words(call.words), call.voice);
    const TestArguments& test = subject.test();
    if (confirm_ && !test.simulated)
      throw UsageError(
          "--confirm tries simulated findings in the lab; leave out one of it and --cluster lab");
    Exploration exploration{.system = title_of(test.system),
                            .system_version = subject.version(),
                            .workload = test.workload,
                            .seed = test.seed.value_or(random_seed()),
                            .started = utc_stamp(std::chrono::system_clock::now()),
                            .program = program_word(call.words),
                            .batch = shards_.batch,
                            .shard = shards_.shard,
                            .budget = budget_,
                            .is_simulated = test.simulated,
                            .comparison = {.is_gated = !gate_.empty()}};
    name_build(exploration, subject);
    const RunDir dir = RunDir::create(test.store, explorations_folder, exploration.started);
    if (!call.voice.quiet && call.voice.progress != ProgressStyle::json)
      std::fprintf(stderr, "clew: exploring %s with seed %s, recording in %s\n",
                   test.asked_system().c_str(), std::to_string(exploration.seed).c_str(),
                   dir.path().c_str());
    RunLoop loop(Clock::now() + budget_);
    try {
      explore::write_as_latest(exploration, dir.path());
    } catch (const EnvironmentError&) {}  // The last try reports it.
    SearchDisplay display(call.voice, dir);
    try {
      explore::search(loop, subject,
                      {.folder = dir.path(),
                       .jobs = jobs_for(jobs_, test.simulated),
                       .minimize_for = minimize_for_,
                       .fail_fast = fail_fast_,
                       .confirm = confirm_,
                       .on_progress = std::bind_front(&SearchDisplay::update, &display),
                       .corpus = corpus_},
                      exploration);
      exploration.is_finished = true;
    } catch (const std::exception& error) {
      display.finish();
      if (exploration.findings.empty()) throw;
      std::fprintf(stderr, "clew: the search ended early: %s\n", error.what());
      std::vector<std::string> again{exploration.program, "explore", test.asked_system()};
      again.insert(again.end(), test.given.begin(), test.given.end());
      std::erase(again, "--cluster=sim");
      again.insert(again.end(),
                   {"--budget=" + budget_text_, "--seed=" + std::to_string(exploration.seed)});
      if (!shards_.batch.empty())
        again.insert(again.end(), {"--batch=" + shards_.batch, "--shard=" + shards_.shard});
      for (ExploredFinding& finding : exploration.findings)  // Its schedule could not be saved.
        if (finding.command.empty()) finding.command = shell_command(again);
    }
    display.finish();
    exploration.interrupt = loop.interrupt();
    return explore::publish_search(exploration, dir.path(), call.voice.json);
  }

 private:
  // Only a corpus and shards compare builds, so only they are worth the run that shows what the
  // servers read.
  void name_build(Exploration& exploration, const explore::Subject& subject) const {
    const ServerBuild build = corpus_.empty() && shards_.shard.empty()
                                  ? ServerBuild()
                                  : ServerBuild(subject.test(), subject.system());
    const bool is_known = build.is_known();
    exploration.build =
        is_known ? build.digest() : digest_of_named_files(subject.test(), subject.system());
    if (!shards_.shard.empty())
      exploration.shared_build = is_known ? build.portable_digest() : exploration.build;
  }

  // The same command line for clew test.
  static std::vector<std::string> test_words(const std::vector<std::string>& typed) {
    static const std::vector<std::string> flags{"--fail-fast", "--confirm"},
        with_value{"--budget", "--jobs",   "--minimize-for", "--shard",
                   "--batch",  "--config", "--corpus",       "--gate"};
    std::vector<std::string> words{typed.at(0), "test"};
    for (std::size_t i = 2; i < typed.size(); ++i) {
      const std::string option = typed[i].substr(0, typed[i].find('='));
      if (std::ranges::count(with_value, option) > 0)
        i += option == typed[i] ? 1U : 0U;
      else if (std::ranges::count(flags, option) == 0)
        words.push_back(typed[i]);
    }
    return words;
  }

  std::string system_{}, budget_text_ = "10m", minimize_text_{}, seed_{}, store_ = "store";
  ShardOptions shards_{};
  std::string corpus_{}, gate_{};
  unsigned jobs_ = 0;
  bool fail_fast_ = false, confirm_ = false;
  Nanos budget_{}, minimize_for_{};
};

const Register<Subcommand, ExploreCommand> explore_registered;

}  // namespace
}  // namespace clew
