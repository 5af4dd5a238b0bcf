#include "harness/campaigns/bugs/verify_fix.h"

#include <algorithm>
#include <cstdio>

#include "harness/campaigns/bugs/published_bug.h"
#include "harness/campaigns/bugs/repetition.h"
#include "harness/campaigns/launcher/run_journal.h"
#include "harness/campaigns/launcher/scratch.h"
#include "harness/campaigns/launcher/test_identity.h"
#include "harness/cli/options/quantities.h"
#include "harness/cli/test_runs.h"
#include "harness/io/atomic_file.h"
#include "harness/io/json_fields.h"
#include "harness/io/sha256.h"
#include "harness/store/simulation_file.h"
#include "harness/systems/described/described_system.h"
#include "harness/util/exit_codes.h"
#include "harness/util/text.h"
#include "nemesis/schedule/schedule_file.h"
#include "nemesis/schedule/varied_triggers.h"

namespace clew {
namespace {

// A rate that was measured with exact triggers holds for one run in so many. The others vary them.
// Each of those is less likely to hit the bug, so there are more.
constexpr std::uint64_t runs_for_each_exact_one = 8;

// A line of the journal. Release 0.7.0 kept all passes in one.
struct Passes {
  std::string schema = "clew.verification/1";
  std::uint64_t passed = 1, begun = 0;
  Nanos took{};
  std::vector<std::string> unapplied{};
};

void fields(JsonFields& json, Passes& it) {
  json("schema", it.schema)("passed", it.passed)("begun", it.begun)("took_ns", it.took);
  json("unapplied", it.unapplied);
}

class FixRuns {
 public:
  FixRuns(const FixCheck& check, const Voice& voice, Verification& verification, Nanos budget)
      : check_(check), voice_(voice), out_(verification), loop_(Clock::now() + budget) {}

  void add_varied_runs() {
    adds_varied_runs_ = true;
    out_.multiply_runs(runs_for_each_exact_one);
  }

  void keep_in(const std::filesystem::path& file, const TestIdentity& identity) {
    identity_ = &identity;
    journal_.emplace(file, [&](const Value& line, const RunStamp& stamp) {
      // Only in the simulator did 0.7.0 know all that the servers had read.
      if (stamp.identity.empty() ? stamp.inputs.empty() || !are_unchanged(stamp.inputs)
                                 : !identity.is_of(stamp))
        return false;
      Passes passes;
      JsonFields::decode(line, passes);
      out_.passed += passes.passed;
      out_.begun = passes.begun;
      out_.took = passes.took;
      out_.unapplied = {passes.unapplied.begin(), passes.unapplied.end()};
      return true;
    });
  }

  void warn_if_not_kept() const {
    if (journal_ && !journal_->failure().empty())
      std::fprintf(stderr, "clew: warning: the passes were not kept: %s\n",
                   journal_->failure().c_str());
  }

  void run_in_lab() {
    Repetition how = repetition();
    how.run = [this](std::uint64_t number, const std::stop_token& /*stop*/) {
      return stored_run(number);
    };
    repeat(loop_, how, out_);
  }

  void simulate(const TestArguments& test, unsigned jobs) {
    const CampaignScratch scratch;
    trial_system_ = check_.command.system;
    if (is_described(test.system)) {  // A replay has only the description that its run kept.
      const auto copy = scratch.path() / std::filesystem::path(test.system).filename();
      write_file_atomically(copy, description_to_keep(test.system));
      trial_system_ = copy.string() + (test.versions ? "@" + *test.versions : "");
    }
    Repetition how = repetition();
    how.run = std::bind_front(&FixRuns::trial, this);
    how.limits.jobs = jobs;
    how.on_tick = [this] { show_progress(); };
    repeat(loop_, how, out_);
    if (!out_.failure || !out_.failure->folder.empty() || !check_.stores_failure) return;
    std::uint64_t number = 0;
    while (number < out_.begun && seed_of(number) != out_.failure->seed) ++number;
    if (const RunRecord run = stored_run(number);
        run.results && run.results->outcome == Outcome::invalid)
      out_.failure = {seed_of(number), *run.results, run.folder};
  }

 private:
  Repetition repetition() {
    return {.seed_of = std::bind_front(&FixRuns::seed_of, this),
            .shows_bug = check_.shows_bug,
            .limits = {.end = loop_.end_of_budget()},
            .on_run = std::bind_front(&FixRuns::keep, this)};
  }

  void keep(const RunRecord& run) {
    if (!journal_) return;
    // Only passes are kept, so a later try must not go on as if nothing else had happened.
    if (!out_.can_resume()) return journal_->clear();
    if (run.outcome != RunOutcome::passed || !run.results) return;
    const Passes pass{.begun = out_.begun,
                      .took = out_.took,
                      .unapplied = {out_.unapplied.begin(), out_.unapplied.end()}};
    journal_->add(JsonFields::encode(pass), run.stamp);
  }

  std::uint64_t seed_of(std::uint64_t number) const {
    return derived_seed(check_.seed, "verification " + std::to_string(number + 1));
  }

  RunCommand command_with(std::uint64_t number, const std::string& system) const {
    RunCommand command =
        RunCommand(system).add(check_.command).set("seed", std::to_string(seed_of(number)));
    const bool is_varied = adds_varied_runs_ && number % runs_for_each_exact_one != 0;
    return is_varied ? command.set("vary-triggers") : command;
  }

  RunRecord trial(std::uint64_t number, const std::stop_token& stop) const {
    ChildCommand command = simulation_limits(loop_.end_of_budget());
    command.words = command_with(number, trial_system_).arguments();
    const CampaignScratch scratch;
    RunRecord run = launch_trial(command, scratch.path(), stop);
    if (identity_ != nullptr) run.stamp = identity_->stamp(run);
    run.folder.clear();
    return run;
  }

  RunRecord stored_run(std::uint64_t number) {
    const auto words =
        command_with(number, check_.command.system).arguments({check_.program, "test"});
    TestArguments test = parse_test(words);
    test.store = check_.store;
    RunRecord run = run_test(test, voice_, words, loop_);
    if (identity_ != nullptr) run.stamp = identity_->stamp(run);
    return run;
  }

  void show_progress() {
    if (voice_.quiet || voice_.progress == ProgressStyle::json || Clock::now() < next_line_) return;
    next_line_ = Clock::now() + std::max<Nanos>(voice_.progress_interval, std::chrono::seconds(1));
    std::fprintf(stderr, "clew: trying new seeds: %s passed\n", out_.progress().c_str());
  }

  const FixCheck& check_;
  const Voice& voice_;
  Verification& out_;
  RunLoop loop_;
  Deadline next_line_ = Clock::now();
  std::string trial_system_{};
  bool adds_varied_runs_ = false;
  const TestIdentity* identity_ = nullptr;
  std::optional<RunJournal> journal_{};
};

}  // namespace

void VerifyOptions::declare(OptionSet& options) {
  options.add("--budget", &budget_text, "DURATION",
              "the time limit for all the runs that verify one fix");
  options
      .add("--jobs", &jobs, "COUNT", "the number of simulated runs at a time; 0 means one per core")
      .between(0, 1024);
  options.add(
      "--batch", &batch, "NAME",
      "a name under which the passes are kept in the store folder. A verification with the same "
      "name, bug and build goes on from them");
}

Nanos VerifyOptions::budget() const { return need_duration("--budget", budget_text); }

void verify_fix(const FixCheck& check, const VerifyOptions& options, const Voice& voice,
                Verification& verification) {
  if (verification.wants_run(0)) {
    const TestArguments test = check.command.parse();
    const auto system = prepared_system(test, voice);  // So a download takes none of the budget.
    const ServerBuild build = options.batch.empty() ? ServerBuild() : ServerBuild(test, *system);
    const TestIdentity identity(test, build);
    FixRuns runs(check, voice, verification, options.budget());
    const PublishedBug bug = read_bug(check.bug_file);
    if (const std::string why = bug.why_rate_is_void(test.simulated); !why.empty())
      verification.doubt(why);
    else if (bug.recorded.is_known() && bug.has_faults && !test.varies_triggers &&
             has_variable_triggers(read_schedule(check.bug_file, test.nodes)))
      runs.add_varied_runs();
    if (!options.batch.empty()) {
      const std::string name =
          options.batch + "\n" +
          join(RunCommand(check.command).erase({"schedule", "seed"}).arguments(), " ") + bug.plan +
          digest_of_named_files(test, *system);
      runs.keep_in(
          std::filesystem::path(check.store) / ".verifications" / (to_hex(sha256(name)) + ".json"),
          identity);
    }
    test.simulated ? runs.simulate(test, jobs_for(options.jobs, true)) : runs.run_in_lab();
    runs.warn_if_not_kept();
  }
  if (verification.reproduced > 0 && !verification.failure->folder.empty())
    write_file_atomically(verification.failure->folder / bug_file_name, read_file(check.bug_file));
}

}  // namespace clew
