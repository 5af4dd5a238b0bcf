#include <array>
#include <cstdio>

#include "harness/campaigns/bugs/bug_writer.h"
#include "harness/campaigns/bugs/published_bug.h"
#include "harness/campaigns/certify/seal.h"
#include "harness/campaigns/launcher/run_journal.h"
#include "harness/campaigns/launcher/scratch.h"
#include "harness/campaigns/minimize/minimizer.h"
#include "harness/campaigns/minimize/no_return_search.h"
#include "harness/campaigns/minimize/recorded_failure.h"
#include "harness/campaigns/minimize/stored_plan.h"
#include "harness/cli/deliver.h"
#include "harness/cli/options/quantities.h"
#include "harness/cli/run_loop.h"
#include "harness/cli/shell.h"
#include "harness/cli/subcommand.h"
#include "harness/error.h"
#include "harness/io/atomic_file.h"
#include "harness/io/json_fields.h"
#include "harness/io/sha256.h"
#include "harness/util/text.h"
#include "nemesis/schedule/schedule_file.h"
#include "reports/wording.h"

namespace clew {
namespace {

// A line of the journal: a plan that has failed, with no more faults than those before it.
struct SmallerPlan {
  std::string schema = "clew.minimization/1";
  StoredPlan plan{};
  Nanos margin{};
};

void fields(JsonFields& json, SmallerPlan& it) {
  json("schema", it.schema)("plan", it.plan)("margin_ns", it.margin);
}

// Runs what the minimizer proposes, and keeps the files up to date.
class Minimization {
 public:
  // `bug_file` may be empty.
  Minimization(const RecordedFailure& run, std::filesystem::path schedule,
               std::filesystem::path bug_file, const Voice& voice)
      : run_(run),
        schedule_(std::move(schedule)),
        bug_file_(std::move(bug_file)),
        voice_(voice),
        minimizer_(run.first, run.setting,
                   {.rate_of_smallest = true, .regression_test = !bug_file_.empty()}) {}

  // No verdict is reused: the smallest plan has to fail again, on today's build.
  void keep_in(const std::filesystem::path& file) {
    journal_.emplace(file, [this](const Value& line, const RunStamp& /*stamp*/) {
      SmallerPlan saved;
      JsonFields::decode(line, saved);
      kept_.emplace(saved.plan.parse(run_.info.nodes)).margin = saved.margin;
      return true;
    });
    if (!kept_) return;
    say("going on from " + size_text(*kept_));
    minimizer_.resume(*kept_);
  }

  // Whether the failure came back.
  bool run(RunLoop& loop, Nanos budget, unsigned jobs) {
    say("up to its first symptom the run had " +
        size_text(with_episodes(run_.first.plan, episodes_of(run_.first))));
    const Deadline deadline = Clock::now() + budget;
    loop.run({.jobs = jobs, .end = deadline}, [&]() -> std::optional<RunLoop::Turn> {
      const auto attempt =
          minimizer_.next(1 - std::chrono::duration<double>(left(deadline)) / budget);
      if (!attempt) return std::nullopt;
      return RunLoop::Turn{[&, plan = attempt->plan] {
                             return launch_plan(run_.test, plan, CampaignScratch().path(),
                                                run_.limits(plan, deadline), loop.stop());
                           },
                           std::bind_front(&Minimization::see, this, *attempt)};
    });
    if (journal_ && !journal_->failure().empty())
      std::fprintf(stderr, "clew: warning: %s\n", journal_->failure().c_str());
    if (runs_ == 0 && !last_error_.empty())
      throw EnvironmentError("the run cannot be repeated: " + last_error_);
    if (minimizer_.has_failure() && !bug_file_.empty()) save_bug_file();
    return minimizer_.has_failure();
  }

  // A run of a campaign must not change.
  void locate_cause(RunLoop& loop, const RunDir& dir, bool may_write, unsigned jobs) {
    say("looking for the point of no return");
    no_return_ = find_no_return(loop, run_, dir.path(), jobs);
    if (!no_return_ || !may_write) return;
    try {
      write_file_atomically(dir.file(no_return_file), no_return_json(*no_return_));
      write_reports(dir, run_.results, voice_.report_max_mb * 1'000'000);
      page_ = dir.file("report.html");
    } catch (const EnvironmentError& error) {  // With --output, the store may be read-only.
      std::fprintf(stderr, "clew: warning: %s\n", error.what());
    }
  }

  void print_text() const {
    if (!minimizer_.has_failure()) {
      std::printf("not reproduced in %d runs; try a larger --budget, or another run that failed\n",
                  runs_);
      return;
    }
    std::printf("minimized  %s%s\nfails in   %s\nschedule   %s\nrun        %s\n",
                size_text(smallest()).c_str(),
                smallest().schedule.empty() ? ": no fault is needed" : "",
                failure_rate_text().c_str(), schedule_.c_str(), command().c_str());
    if (!bug_file_.empty())
      std::printf("bug file   %s, %s\n", bug_file_.c_str(),
                  bug_rate_.tries > 0 ? ("which fails in " + rate_text(bug_rate_)).c_str()
                                      : "without a rate; a larger --budget may give one");
    if (minimizer_.was_cut_short())
      std::puts(
          "note       the budget ended before all faults were tried; a larger one may remove more");
    if (no_return_) std::printf("no return  %s\n", no_return_->sentence().c_str());
    if (!page_.empty()) std::printf("report     %s\n", page_.c_str());
  }

  void print_json() const {
    const auto number = [](std::uint64_t count) { return static_cast<std::int64_t>(count); };
    Value::Object document{
        {"schema", "clew.minimize/1"}, {"runs", runs_}, {"reproduced", minimizer_.has_failure()}};
    if (minimizer_.has_failure())
      document.insert(document.end(),
                      {{"faults", number(smallest().schedule.size())},
                       {"time_limit_ns", smallest().time_limit.count()},
                       {"clients", number(clients_of(smallest()))},
                       {"nodes", number(nodes_of(smallest()))},
                       {"failed", number(rate().hits)},
                       {"tries", number(rate().tries)},
                       {"low", rate().low()},
                       {"high", rate().high()},
                       {"measured", is_measured()},
                       {"summary", summary()},
                       {"schedule", schedule_.string()},
                       {"command", command()},
                       {"bug_file", bug_file_.empty() ? Value() : Value(bug_file_.string())},
                       {"bug_failures", number(bug_rate_.hits)},
                       {"bug_runs", number(bug_rate_.tries)}});
    if (const auto jump = no_return_ ? no_return_->jump() : std::nullopt)
      document.emplace_back("no_return", Value::object({{"at_ns", jump->at.count()},
                                                        {"earliest_ns", jump->earliest.count()},
                                                        {"latest_ns", jump->latest.count()},
                                                        {"sentence", no_return_->sentence()}}));
    std::printf("%s\n", to_json(Value::object(std::move(document))).c_str());
  }

 private:
  void see(const Minimizer::Attempt& attempt, const RunRecord& child) {
    static constexpr std::array stages{"shrinking", "measuring", "making it likely", "measuring"};
    const Trial trial = judge_trial(attempt.plan, child, run_.results);
    minimizer_.see(attempt, trial);
    if (trial.outcome == Trial::Outcome::stopped) return;
    if (!child.results) return void(last_error_ = child.message);
    say("run " + std::to_string(++runs_) + ", " +
        stages.at(static_cast<std::size_t>(attempt.stage)) + ": " + size_text(attempt.plan) + ": " +
        (trial.is_hit() ? "failed in the same way" : "no such failure"));
    if (!minimizer_.has_failure()) return;
    if (journal_ && trial.is_hit() &&
        (!kept_ || smallest().schedule.size() <= kept_->schedule.size())) {
      kept_ = smallest();
      journal_->add(
          JsonFields::encode(SmallerPlan{.plan = StoredPlan::of(*kept_), .margin = kept_->margin}));
    }
    const auto comment = [](const std::string& text) { return "# " + plain(text, 4000) + "\n"; };
    write_file_atomically(schedule_, comment("The original run: " + run_.results.sentence) + "#\n" +
                                         comment(summary()) + "#\n" + comment("  " + command()) +
                                         "\n" + schedule_to_toml(smallest().schedule));
  }

  // A short or interrupted minimization must not replace a better test.
  void save_bug_file() {
    const RecordedRate& measured = minimizer_.rate_of_likeliest();
    try {
      bug_rate_ = read_bug(bug_file_).recorded.rate;
    } catch (const UsageError&) {}  // There is none to keep.
    if (std::pair(bug_rate_.low(), bug_rate_.tries) >
        std::pair(measured.rate.low(), measured.rate.tries))
      return;
    try {
      write_file_atomically(
          bug_file_, bug_file_text(run_.test, minimizer_.likeliest(), run_.results, measured));
      bug_rate_ = measured.rate;
    } catch (const EnvironmentError& error) {  // With --output, the store may be read-only.
      std::fprintf(stderr, "clew: warning: %s\n", error.what());
      bug_file_.clear();
    }
  }

  void say(const std::string& text) const {
    if (!voice_.quiet) std::fprintf(stderr, "clew: %s\n", text.c_str());
  }

  const RunPlan& smallest() const { return minimizer_.smallest().failure.plan; }
  bool is_measured() const { return minimizer_.rate_of_smallest().tries >= 4; }

  Rate rate() const {
    const Rate fresh = minimizer_.rate_of_smallest(), before = minimizer_.smallest().rate;
    return is_measured() ? fresh : Rate{fresh.hits + before.hits, fresh.tries + before.tries};
  }

  std::size_t clients_of(const RunPlan& plan) const {
    const int clients = plan.number("concurrency");
    return static_cast<std::size_t>(clients > 0 ? clients : run_.info.concurrency);
  }

  std::size_t nodes_of(const RunPlan& plan) const {
    const int nodes = plan.number("nodes");
    return nodes > 0 ? static_cast<std::size_t>(nodes) : run_.info.nodes.size();
  }

  // Rounds end the load themselves, so their time limit says nothing.
  std::string size_text(const RunPlan& plan) const {
    return counted(plan.schedule.size(), "fault") + ", " +
           (plan.is_in_rounds() ? "" : format_duration(plan.time_limit) + ", ") +
           counted(clients_of(plan), "client") + ", " + counted(nodes_of(plan), "node");
  }

  std::string failure_rate_text() const {
    return rate_text(rate()) + (is_measured() ? "" : " during the search, so perhaps too high");
  }

  std::string summary() const {
    return size_text(smallest()) + ". Runs that failed in the same way: " + failure_rate_text();
  }

  std::string command() const {
    return shell_command(
        plan_command(program_word(run_.info.argv), run_.test, smallest(), schedule_));
  }

  const RecordedFailure& run_;
  std::filesystem::path schedule_, bug_file_, page_{};
  const Voice& voice_;
  Minimizer minimizer_;
  std::optional<RunJournal> journal_{};
  std::optional<RunPlan> kept_{};
  int runs_ = 0;
  Rate bug_rate_{};
  std::optional<NoReturn> no_return_{};
  std::string last_error_{};
};

class MinimizeCommand final : public Subcommand {
 public:
  static constexpr std::string_view name = "minimize";
  static constexpr std::string_view summary =
      "shrink a failed run to a few faults, and turn it into a regression test";
  static constexpr int rank = 5;

  void declare(OptionSet& options) override {
    options.add("run", &run_, "RUN", "the folder of a failed run, or latest").required();
    options.add_store(store_);
    options.add("--budget", &budget_text_, "DURATION",
                "the time limit, after which clew keeps the smallest schedule found so far. For a "
                "simulated run, at least half of it is for finding the point of no return");
    options.add("-o,--output", &output_, "FILE",
                "where to write the schedule; default: minimized.toml in the run's folder");
    options
        .add("--jobs", &jobs_, "COUNT",
             "the number of simulated runs at a time; 0 means one per core")
        .between(0, 1024);
    options.add("--batch", &batch_, "NAME",
                "a name under which the smallest schedule is kept in the store folder. A "
                "minimization of the same run with the same name goes on from it");
    whereabouts_.declare(options);
  }

  void understand(const OptionSet& /*options*/) override {
    budget_ = need_duration("--budget", budget_text_);
  }

  int run(const Invocation& call) override {
    const RunDir dir = RunDir::open(store_, run_);
    const RecordedFailure recorded(dir.path(), whereabouts_, call.voice);
    const bool is_sealed = is_sealed_run(dir.path());
    if (output_.empty() && is_sealed)
      throw UsageError(run_ + " belongs to a campaign, which must not change; add --output FILE");
    file_ = output_.empty() ? dir.file("minimized.toml") : std::filesystem::path(output_);
    if (std::filesystem::is_directory(file_) ||
        !std::filesystem::is_directory(std::filesystem::absolute(file_).parent_path()))
      throw UsageError("--output: " + file_.string() + " must be a file in a folder that exists");
    Minimization minimization(recorded, file_, is_sealed ? "" : dir.file(bug_file_name),
                              call.voice);
    if (!batch_.empty()) {
      const std::string of_run =
          batch_ + "\n" + recorded.info.started + recorded.info.repeat_command;
      minimization.keep_in(std::filesystem::path(store_) / ".minimizations" /
                           (to_hex(sha256(of_run)) + ".json"));
    }
    const bool is_simulated = recorded.test.simulated;
    const unsigned jobs = is_simulated ? jobs_for(jobs_, true) : 1;
    RunLoop loop(Clock::now() + budget_);
    const bool found = minimization.run(loop, is_simulated ? budget_ / 2 : budget_, jobs);
    if (found && is_simulated) minimization.locate_cause(loop, dir, !is_sealed, jobs);
    call.voice.json ? minimization.print_json() : minimization.print_text();
    return loop.interrupt() != 0 ? loop.interrupt() : found ? 0 : 2;
  }

 private:
  Whereabouts whereabouts_{};
  unsigned jobs_ = 0;
  std::string run_{}, store_ = "store", budget_text_ = "15m", output_{}, batch_{};
  Nanos budget_{};
  std::filesystem::path file_{};
};

const Register<Subcommand, MinimizeCommand> minimize_registered;

}  // namespace
}  // namespace clew
