#include "harness/campaigns/explore/search.h"

#include <algorithm>
#include <array>
#include <deque>
#include <functional>

#include "harness/campaigns/bugs/bug_writer.h"
#include "harness/campaigns/bugs/published_bug.h"
#include "harness/campaigns/explore/confirm.h"
#include "harness/campaigns/explore/entered_functions.h"
#include "harness/campaigns/explore/masked_failures.h"
#include "harness/campaigns/explore/run_planner.h"
#include "harness/campaigns/explore/search_folder.h"
#include "harness/campaigns/explore/search_memory.h"
#include "harness/campaigns/explore/tally.h"
#include "harness/campaigns/explore/tuning.h"
#include "harness/campaigns/explore/verified_changes.h"
#include "harness/campaigns/launcher/scratch.h"
#include "harness/campaigns/minimize/minimizer.h"
#include "harness/error.h"
#include "harness/io/atomic_file.h"
#include "harness/records/incident.h"
#include "harness/sim/kernel/world.h"
#include "harness/systems/described/described_system.h"
#include "harness/util/exit_codes.h"
#include "nemesis/schedule/schedule_file.h"
#include "reports/results/causes.h"
#include "reports/results/circumstances.h"
#include "reports/results/waivers.h"

namespace clew::explore {
namespace {

namespace fs = std::filesystem;
using Turn = RunLoop::Turn;
using Learn = std::function<void(const RunRecord&)>;

constexpr int searching_per_minimizing = 2;  // Their shares of the time.
constexpr Nanos shortest_overrun = std::chrono::seconds(5);
constexpr Nanos time_to_copy = std::chrono::milliseconds(500);  // A trial into the store.

// The work on one of Exploration::findings.
struct FindingWork {
  Minimizer minimizer;
  RunRecord trial;  // Of its smallest plan.
  std::optional<Deadline> begun{};
  Nanos spent{};  // By all jobs together.
  bool is_minimized = false, is_stored = false;
  bool needs_rerun = false;  // The search's own timers or breakpoints may have caused it.
  std::string doubt{};       // Why its rerun makes it no finding after all.
  // As an earlier search has left it. With a rate it needs no minimizing.
  const Corpus::Finding* earlier = nullptr;

  const RunPlan& smallest() const { return minimizer.smallest().failure.plan; }
};

double share_of(Nanos part, Nanos whole) {
  return part >= whole ? 1 : static_cast<double>(part.count()) / static_cast<double>(whole.count());
}

// Why a failure does not count after its command was run `again`; empty if it does.
std::string doubt_after(const RunRecord& again, const Results& first) {
  if (again.outcome == RunOutcome::failed) return {};
  if (again.outcome == RunOutcome::passed)
    return "its command did not show this again: " + first.sentence;
  return again.results ? again.results->sentence
                       : "there was no time to confirm this: " + first.sentence;
}

class Search {
 public:
  Search(RunLoop& loop, Subject& subject, const SearchSetting& setting, Exploration& exploration)
      : loop_(loop), subject_(subject), setting_(setting), out_(exploration) {}

  void run() {
    out_.required_faults = subject_.required_faults();
    if (!setting_.corpus.empty())  // It is saved at once, so that a wrong path costs no night.
      memory_.emplace(setting_.corpus, subject_, planner_, out_, setting_.jobs);
    std::optional<Turn> first = calibrate();
    take_turns({}, [&] { return std::exchange(first, std::nullopt); });
    take_turns({.jobs = setting_.jobs, .end = end_}, [this] { return next_turn(); });
    has_ended_ = true;
    out_.code = functions_.coverage();
    for (auto& [finding, plan, trial] : masked_.take(out_.findings))
      add_work(std::move(finding), plan, trial);
    for (FindingWork& work : work_) work.is_minimized = true;
    take_turns({.saves_results = true}, [this] { return store_one(); });
    for (std::size_t index = 0; setting_.confirm && index < work_.size(); ++index)
      confirm_in_lab(loop_, subject_, work_[index].smallest(), out_.findings[index]);
    withdraw_doubted_findings();
    if (memory_) memory_->finish();
    out_.took = Clock::now() - start_;
  }

 private:
  void take_turns(const RunLoop::Limits& limits, const RunLoop::Planner& planner) {
    loop_.run(limits, planner, [this] {
      out_.took = Clock::now() - start_;
      setting_.on_progress(out_, std::exchange(has_news_, false));
    });
  }

  Deadline end_of_storing() const { return end_ + std::max(out_.budget / 12, shortest_overrun); }

  // To store a finding, it is run twice more, and once with true timers, under which a JVM is far
  // slower. Zero if its trial is stored instead. These runs get a sixteenth of the budget, so that
  // all storing takes about a tenth.
  Nanos time_to_store(const FindingWork& work) const {
    if (!is_simulated_) return {};  // In the lab a second run is another run.
    const Nanos time = (planner_.has_costly_starts() ? 10 : 3) * work.trial.took;
    return setting_.fail_fast ||
                   storing_ + time < std::max(out_.budget * setting_.jobs / 16, shortest_overrun)
               ? time
               : Nanos{0};
  }

  // What storing and confirming may still take from the search: a tenth of the budget in all.
  Nanos allowance() const {
    return std::max(out_.budget / 10 - storing_ / setting_.jobs, Nanos{0});
  }

  Deadline end_of_trials() const {
    Deadline end = end_of_storing() - time_to_copy * masked_.size();
    for (std::size_t index = 0; index < work_.size(); ++index)
      if (!work_[index].is_stored)
        end -= std::max<Nanos>(
            time_to_store(work_[index]) * 3 / 2,
            time_to_copy + (must_confirm(index) ? 2 * work_[index].trial.took : Nanos{0}));
    return std::clamp(end, setting_.fail_fast ? Deadline::min() : end_ - allowance(), end_);
  }

  // A run shows a later failure only beside the first, which is confirmed.
  bool must_confirm(std::size_t index) const {
    return out_.findings[index].follows.empty() && work_[index].needs_rerun;
  }

  // Its confirmation gets all the time that it needs, or no search might ever finish it.
  bool was_left_unconfirmed(std::size_t index) const {
    return work_[index].earlier != nullptr && !work_[index].earlier->is_reported;
  }

  RunPlanner::Run next_run() {
    RunPlanner::Run run = planner_.next_run(left(end_of_trials()));
    verified_changes_.mark(run.plan.schedule);
    // The server is restarted, so a crash that the search has found hides nothing behind it.
    run.plan.fails_fast = !has_found_crash_;
    return run;
  }

  // A full disk must not end the night. The last try, at the end, reports it.
  void update_corpus(const std::function<void(SearchMemory&)>& update) try {
    if (memory_) update(*memory_);
  } catch (const EnvironmentError&) {}

  void save_corpus() {
    update_corpus([](SearchMemory& memory) { memory.save(); });
  }

  std::pair<RunPlan, RecordedRate> regression_test_of(const FindingWork& work) const {
    if (work.earlier != nullptr &&
        work.earlier->rate.rate.low() > work.minimizer.rate_of_likeliest().rate.low())
      try {
        return {work.earlier->likeliest.parse(subject_.test().nodes), work.earlier->rate};
      } catch (const UsageError&) {}  // Its faults do not fit this cluster.
    return {work.minimizer.likeliest(), work.minimizer.rate_of_likeliest()};
  }

  void remember(std::size_t index) {
    update_corpus([&](SearchMemory& memory) {
      const auto [likeliest, rate] = regression_test_of(work_[index]);
      memory.remember(out_.findings[index].results, work_[index].smallest(), likeliest, rate);
    });
  }

  std::optional<Turn> next_turn() {
    if (second_start_) return std::exchange(second_start_, std::nullopt);
    if (Clock::now() >= end_of_trials()) return std::nullopt;
    std::optional<Turn> turn = store_one();
    if (!turn) turn = minimize();
    if (!turn) turn = store_one();  // A minimization may just have ended.
    return turn ? turn : explore();
  }

  // With `is_checked`, what it has recorded is checked if it is cut off.
  Turn trial_of(const RunPlan& plan, Deadline end, const std::stop_token& stop, bool is_checked,
                Learn learn) {
    const auto watched = std::make_shared<std::array<sim::WatchedFiles, 2>>();
    const auto start = [=, this, to_watch = functions_.to_watch(),
                        usual = longest_usual_run(out_)] {
      RunRecord trial = run_trial(subject_, plan, end, stop, &(watched->front() = to_watch));
      if (!is_checked || !trial.was_cut_short || trial.took <= shortest_overrun ||
          stop.stop_requested())
        return trial;
      check_cut_off_trial(trial, loop_.stop());
      // Otherwise the end of the budget would fail a nightly job with a bug that is waived.
      if (!is_simulated_ || !trial.results || !may_be_waived_in_full(*trial.results)) return trial;
      RunRecord whole =
          run_trial(subject_, plan, Clock::now() + usual, stop, &(watched->back() = to_watch));
      if (!whole.was_cut_short && whole.results && whole.results->outcome == Outcome::invalid)
        return whole;
      return trial;
    };
    return {start, [this, watched, learn = std::move(learn)](const RunRecord& trial) {
              for (const sim::WatchedFiles& news : *watched) functions_.see(news);
              out_.took = Clock::now() - start_;
              learn(trial);
            }};
  }

  Turn calibrate() {
    const RunPlanner::Run run = planner_.first_run();
    return trial_of(run.plan, end_, loop_.stop(), true,
                    std::bind_front(&Search::learn_first, this, run));
  }

  void learn_first(const RunPlanner::Run& run, const RunRecord& trial) {
    const RunPlan& plan = run.plan;
    if (trial.outcome == RunOutcome::not_started) fail_with_logs(plan, trial);
    if (!trial.results && trial.outcome != RunOutcome::stopped &&
        trial.outcome != RunOutcome::overdue)
      throw EnvironmentError(trial.message);
    if (functions_.can_stall()) planner_.allow_code_stalls();
    if (trial.results) out_.mode = trial.results->mode.value_or("");
    planner_.learn(run, trial);
    planner_.report(out_);
    see(plan, trial);
    save_corpus();
    if (out_.untested)
      std::ranges::copy(subject_.impossible_rounds(), std::back_inserter(*out_.untested));
  }

  // A trial keeps no logs, so one that ends the search is repeated as a stored run.
  [[noreturn]] void fail_with_logs(const RunPlan& plan, const RunRecord& trial) {
    if (trial.exit_code == exit_usage) throw UsageError(trial.message);
    const CampaignScratch scratch;
    const fs::path schedule = scratch.path() / "schedule.toml";
    save(plan, schedule);
    const RunRecord stored = run_and_store(subject_, plan, schedule, loop_.stop());
    throw EnvironmentError(stored.outcome == trial.outcome ? stored.message : trial.message);
  }

  // A start may fail by chance, or because of a drawn setting. That must not pass for a size or a
  // workload that the system lacks.
  Turn start_again(const RunPlan& first_plan, const RunRecord& first) {
    RunPlan plan = first_plan;
    plan.seed = planner_.next_seed();
    plan.options.erase("initial-settings");
    return trial_of(plan, end_of_trials(), searching_.get_token(), false,
                    [=, this](const RunRecord& trial) {
                      if (trial.outcome != RunOutcome::not_started) see(plan, trial);
                      see(first_plan, first);
                    });
  }

  void learn_for_memory(const SearchMemory::Run& run, const RunRecord& trial) {
    update_corpus([&](SearchMemory& memory) { memory.learn(run, trial); });
    // The options or faults of an earlier finding may be refused by now, which the report says.
    if (!run.retried || !was_refused(trial)) see(run.plan, trial);
    save_corpus();
  }

  // Each of the next three returns nothing if it has nothing to do.
  std::optional<Turn> explore() {
    if (searching_.stop_requested()) return std::nullopt;
    if (!is_simulated_ && left(end_of_trials()) < tuning::lab_run / 2) return std::nullopt;
    // One run must not take the time of all the others.
    const Nanos share = std::max(out_.budget / 4, longest_usual_run(out_) + shortest_overrun);
    const auto within = [this](Nanos time) {
      return std::min(end_of_trials(), Clock::now() + time);
    };
    if (const auto run = memory_ ? memory_->next_run(left(end_of_trials())) : std::nullopt)
      return trial_of(run->plan, within(run->retried ? 2 * share : share), searching_.get_token(),
                      true, std::bind_front(&Search::learn_for_memory, this, *run));
    const RunPlanner::Run run = next_run();
    return trial_of(run.plan, within(share), searching_.get_token(), true,
                    std::bind_front(&Search::learn_explored, this, run));
  }

  void learn_explored(const RunPlanner::Run& run, const RunRecord& trial) {
    if (trial.results && is_toml_system(subject_.test().system))
      verified_changes_.see(trial.results->faults);
    planner_.learn(run, trial);
    planner_.report(out_);
    credit_ += trial.took / searching_per_minimizing;
    if (trial.outcome == RunOutcome::not_started && subject_.may_be_unsupported(run.plan))
      second_start_ = start_again(run.plan, trial);
    else
      see(run.plan, trial);
    save_corpus();
  }

  std::optional<Turn> minimize() {
    const auto work = std::ranges::find(work_, false, &FindingWork::is_minimized);
    if (work == work_.end()) return std::nullopt;
    const auto index = static_cast<std::size_t>(work - work_.begin());
    const Nanos budget = setting_.minimize_for * setting_.jobs;
    if (work->spent < budget && credit_ <= Nanos{0} && !searching_.stop_requested())
      return std::nullopt;
    if (!work->begun) work->begun = Clock::now();
    const std::optional<Minimizer::Attempt> attempt = work->minimizer.next(
        std::max(share_of(work->spent, budget),
                 share_of(Clock::now() - *work->begun, end_of_trials() - *work->begun)));
    if (attempt)
      return trial_of(attempt->plan,
                      std::min(end_of_trials(), Clock::now() + setting_.minimize_for), loop_.stop(),
                      false, std::bind_front(&Search::learn_minimized, this, index, *attempt));
    work->is_minimized = work->minimizer.is_done();
    return work->is_minimized ? minimize() : std::nullopt;
  }

  void learn_minimized(std::size_t index, const Minimizer::Attempt& attempt, const RunRecord& run) {
    work_[index].spent += run.took;
    charge(run.took);
    Trial trial = judge_trial(attempt.plan, run, out_.findings[index].results);
    // In other circumstances it may be an easier bug, which must not take this one's place.
    if (const std::string& first = out_.findings[index].circumstances;
        trial.is_hit() && !first.empty() && circumstances_of(*run.results) != first)
      trial.outcome = Trial::Outcome::milder;
    work_[index].minimizer.see(attempt, trial);
    if (trial.is_hit()) keep_schedule(index);
    if (trial.is_hit() && run.files &&
        subject_.command(attempt.plan, schedule_of(index)) == out_.findings[index].command &&
        schedule_to_toml(attempt.plan.schedule) ==
            schedule_to_toml(work_[index].smallest().schedule))
      work_[index].trial = run;
    if (run.outcome == RunOutcome::failed && run.results && !trial.is_hit() &&
        finding_with(out_.findings, *run.results) == nullptr)
      add_finding(attempt.plan, run);
  }

  void charge(Nanos took) {
    credit_ -= took;
    out_.minimizing += took / setting_.jobs;
  }

  // Where there is no time for a stored run. With true timers a race seldom comes back.
  std::string confirm_quickly(RunPlan plan, const Results& first, Deadline end) const {
    const bool doubts_timers = may_come_from_timers(plan, first);
    if (doubts_timers) plan.options["true-timers"] = "true";
    const RunRecord again = run_trial(subject_, plan, end, loop_.abandon());
    if (repeats_failure(again, first)) return {};
    if (!doubts_timers || !again.results) return doubt_after(again, first);
    return "one run with --true-timers did not show this, and there was no time for more: " +
           first.sentence;
  }

  bool may_come_from_timers(const RunPlan& plan, const Results& failure) const {
    return !subject_.test().has_true_timers && !plan.options.contains("true-timers") &&
           sim::World::draw(plan.seed).slows_polling && !has_only_stalls(failure);
  }

  // What it takes to store a finding, apart from the state of the search.
  struct Storing {
    RunPlan plan;
    RunRecord trial;
    Results first;
    fs::path schedule;
    std::string command;
    Nanos time;
    Deadline end;
    bool is_in_doubt;
    // What came of it.
    std::string doubt{}, difference{};
    Diagram diagram{};
  };

  Storing storing_of(std::size_t index) {
    const ExploredFinding& finding = out_.findings[index];
    const Nanos time = finding.follows.empty() ? time_to_store(work_[index]) : Nanos{0};
    const Deadline end = has_ended_ || searching_.stop_requested() || !must_confirm(index) ||
                                 was_left_unconfirmed(index)
                             ? end_of_storing()
                             : Clock::now() + allowance() * setting_.jobs;
    return {work_[index].smallest(),
            std::exchange(work_[index].trial, {}),
            finding.results,
            schedule_of(index),
            finding.command,
            time,
            end,
            must_confirm(index)};
  }

  // The outcome is `stopped` if it was not run again to its end.
  RunRecord store(Storing& it) const {
    const RunRecord& trial = it.trial;
    // A stored run shows more, but takes three times as long.
    std::optional<std::string> doubt;
    if (!it.is_in_doubt)
      doubt = "";
    else if (it.time == Nanos{0} || 2 * it.time > left(it.end))
      doubt = confirm_quickly(it.plan, it.first, it.end);
    RunRecord run{.outcome = RunOutcome::stopped};
    if ((it.time > Nanos{0} || doubt != "") && 3 * trial.took < 2 * left(it.end))
      run = run_and_store(subject_, it.plan, it.schedule, loop_.abandon(), it.end);
    // A plan may have been shortened since its trial, so they are compared only if it did not fail.
    it.difference = difference_of(run, run.outcome == RunOutcome::passed ? &trial : nullptr);
    // The stored run has had all reruns that its ruling needs, so its verdict stands.
    if (!doubt || (run.results && (it.is_in_doubt || run.results->cause.is("coarse-timers"))))
      doubt = doubt_after(run, it.first);
    // Where replays are not exact, the second run may pass. The trial is the evidence then.
    if (run.outcome == RunOutcome::stopped || run.outcome == RunOutcome::passed) {
      if (std::error_code ignored; !run.folder.empty()) fs::remove_all(run.folder, ignored);
      run.results = trial.results;
      run.folder = store_trial(subject_, trial, it.command, loop_.abandon());
    }
    if (run.results) it.diagram = first_diagram(run.folder, *run.results);
    it.doubt = *doubt;
    return run;
  }

  // Those that need a confirmation come first, the quickest first. A long confirmation waits for
  // the end, where it also has the time by which a search may overrun.
  std::optional<std::size_t> next_to_store() const {
    std::optional<std::size_t> next;
    const auto rank = [&](std::size_t it) {
      return std::pair(!must_confirm(it), work_[it].trial.took);
    };
    for (std::size_t index = 0; index < work_.size(); ++index) {
      const FindingWork& work = work_[index];
      const bool waits =
          must_confirm(index) && !was_left_unconfirmed(index) && !has_ended_ &&
          !searching_.stop_requested() &&
          (work.trial.was_cut_short || 2 * work.trial.took > allowance() * setting_.jobs);
      if (work.is_minimized && !work.is_stored && !waits && (!next || rank(index) < rank(*next)))
        next = index;
    }
    return next;
  }

  // One at a time, so that each knows how much time the others have left it.
  std::optional<Turn> store_one() {
    const std::optional<std::size_t> next = is_storing_ ? std::nullopt : next_to_store();
    if (!next) return std::nullopt;
    const auto storing = std::make_shared<Storing>(storing_of(*next));
    work_[*next].is_stored = is_storing_ = true;
    return Turn{[this, storing] { return store(*storing); },
                [this, storing, index = *next, began = Clock::now()](const RunRecord& run) {
                  is_storing_ = false;
                  storing_ += Clock::now() - began;
                  charge(Clock::now() - began);
                  learn_stored(index, *storing, run);
                }};
  }

  void learn_stored(std::size_t index, const Storing& stored, const RunRecord& run) {
    ExploredFinding& finding = out_.findings[index];
    finding.diagram = stored.diagram;
    finding.difference = stored.difference;
    work_[index].doubt = stored.doubt;
    if (run.results) finding.folder = run.folder;
    if (is_simulated_)
      add_lab_command(subject_, out_.program, work_[index].smallest(), schedule_of(index), finding);
    if (run.outcome != RunOutcome::stopped) finding.repeats = repeats_failure(run, finding.results);
    if (run.results && (finding.repeats != false || run.outcome == RunOutcome::passed)) {
      if (finding.follows.empty()) finding.results = *run.results;
      finding.cause = identity_of(finding.results).name;
      const auto [likeliest, rate] = regression_test_of(work_[index]);
      write_file_atomically(finding.folder / bug_file_name,
                            bug_file_text(subject_.test(), likeliest, finding.results, rate));
      finding.bug_rate = rate.rate;
    }
    remember(index);
    has_news_ = true;
  }

  std::function<std::string()> command_of(const RunPlan& plan) const {
    return [&]() -> std::string {
      try {
        return save(plan, setting_.folder / ("run-" + std::to_string(plan.seed) + ".toml"));
      } catch (const EnvironmentError&) { return ""; }  // A full store must not hide this run.
    };
  }

  fs::path store_undecided(const RunRecord& trial, const std::string& command) const try {
    return trial.folder.empty() ? fs::path()
                                : store_trial(subject_, trial, command, loop_.abandon());
  } catch (const std::runtime_error&) { return {}; }  // A full store must not hide this run.

  // With --fail-fast there is one finding, and a cause that is known needs only one example.
  std::string circumstances(const Results& results) {
    return setting_.fail_fast || (memory_ && memory_->novelty_of(results) == Novelty::known)
               ? ""
               : circumstances_of(results);
  }

  void see(const RunPlan& plan, const RunRecord& trial) {
    if (const auto gap = subject_.see_start(plan, trial)) {
      if (out_.untested) out_.untested->push_back(*gap);
      return;
    }
    const auto command = command_of(plan);
    const std::size_t troubles = out_.troubles.size();
    count_run(out_, plan, trial, command, [&] { return store_undecided(trial, command()); });
    if (trial.outcome != RunOutcome::failed || !trial.results)
      return planner_.repeats().see(plan, trial,
                                    trial.outcome == RunOutcome::passed
                                        ? trial.results && is_waived(*trial.results)
                                        : out_.troubles.size() == troubles);
    if (setting_.fail_fast) searching_.request_stop();
    ExploredFinding* finding =
        finding_with(out_.findings, *trial.results, circumstances(*trial.results));
    const bool masks_news = !setting_.fail_fast && masked_.see(plan, trial, out_);
    planner_.repeats().see(plan, trial, finding != nullptr && !masks_news);
    if (finding == nullptr) return add_finding(plan, trial);
    ++finding->runs;
    if (finding->others.size() < OtherRun::most_kept)
      finding->others.push_back({trial.results->sentence, command()});
  }

  void add_finding(const RunPlan& plan, const RunRecord& trial) {
    const Results& results = *trial.results;
    const FailureIdentity identity = identity_of(results);
    if (identity.signs.empty() || (setting_.fail_fast && !work_.empty())) return;
    if (work_.size() == tuning::most_findings) return void(searching_.request_stop());
    add_work({.cause = identity.name,
              .results = results,
              .found_after = out_.took,
              .circumstances = circumstances(results)},
             plan, trial);
  }

  void add_work(ExploredFinding finding, const RunPlan& plan, const RunRecord& trial) {
    work_.push_back(
        {Minimizer(
             failure_of(plan, finding.results),
             {.is_deterministic = is_simulated_, .is_first_known = true, .election = out_.election},
             {}),
         trial});
    work_.back().needs_rerun = is_simulated_ && may_depend_on_timing(finding.results) &&
                               (functions_.sets_breakpoints() || trial.was_cut_short ||
                                may_come_from_timers(plan, finding.results));
    has_found_crash_ |= may_depend_on_timing(finding.results) && !has_only_stalls(finding.results);
    finding.faults_at_first = plan.schedule.size();
    if (memory_) {
      memory_->label(finding);
      const Corpus::Finding* earlier = work_.back().earlier = memory_->earlier(finding.results);
      work_.back().is_minimized = earlier != nullptr && earlier->has_usable_rate();
    }
    out_.findings.push_back(std::move(finding));
    keep_schedule(work_.size() - 1);
    remember(work_.size() - 1);
  }

  fs::path schedule_of(std::size_t index) const {
    return setting_.folder / ("finding-" + std::to_string(index + 1) + ".toml");
  }

  // At once, so that nothing is lost if the search is killed.
  void keep_schedule(std::size_t index) {
    const RunPlan& best = work_[index].smallest();
    out_.findings[index].faults = best.schedule.size();
    out_.findings[index].command = save(best, schedule_of(index));
    has_news_ = true;
  }

  // Returns the command that runs it.
  std::string save(const RunPlan& plan, const fs::path& file) const {
    if (!plan.schedule.empty()) write_file_atomically(file, schedule_to_toml(plan.schedule));
    return subject_.command(plan, file);
  }

  void withdraw_doubted_findings() {
    for (std::size_t later = 0; later < work_.size(); ++later)
      for (std::size_t first = 0; first < later; ++first)
        if (out_.findings[first].cause == out_.findings[later].follows &&
            !work_[first].doubt.empty())
          work_[later].doubt =
              "it follows an undecided failure: " + out_.findings[later].results.sentence;
    for (std::size_t index = work_.size(); index-- > 0;) {
      if (work_[index].doubt.empty()) continue;
      const auto finding = out_.findings.begin() + static_cast<std::ptrdiff_t>(index);
      const std::uint64_t runs = std::min(finding->runs, out_.failed);
      out_.failed -= runs;
      out_.inconclusive += runs;
      out_.troubles.push_back({.pattern = finding->cause,
                               .text = work_[index].doubt,
                               .runs = runs,
                               .command = finding->command,
                               .is_abnormal = true,
                               .folder = finding->folder});
      out_.findings.erase(finding);
    }
    for (Claim& claim : out_.claims)
      if (out_.findings.empty() && claim.status == ClaimStatus::violated)
        claim.status = ClaimStatus::not_shown;
    // Those that were not grouped with any finding.
    if (out_.findings.empty() && !work_.empty()) out_.inconclusive += std::exchange(out_.failed, 0);
  }

  RunLoop& loop_;
  Subject& subject_;
  const SearchSetting& setting_;
  const bool is_simulated_ = subject_.test().simulated;
  Exploration& out_;
  const Deadline end_ = loop_.end_of_budget(), start_ = end_ - out_.budget;
  std::stop_source searching_;
  const std::stop_callback<std::function<void()>> stopped_{loop_.stop(),
                                                           [this] { searching_.request_stop(); }};
  std::optional<Turn> second_start_{};
  std::deque<FindingWork> work_{};
  EnteredFunctions functions_{};
  RunPlanner planner_{subject_, out_.seed, out_.shard};
  std::optional<SearchMemory> memory_{};
  MaskedFailures masked_{};
  VerifiedChanges verified_changes_{};
  Nanos storing_{};
  bool is_storing_ = false, has_ended_ = false, has_news_ = false, has_found_crash_ = false;
  Nanos credit_{};  // The time for minimizing that the search has earned.
};

}  // namespace

void search(RunLoop& loop, Subject& subject, const SearchSetting& setting,
            Exploration& exploration) {
  Search(loop, subject, setting, exploration).run();
}

}  // namespace clew::explore
