#include "harness/campaigns/explore/run_planner.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "harness/campaigns/explore/run_options.h"
#include "harness/campaigns/explore/tuning.h"
#include "harness/fault_state/awaits_writes.h"
#include "harness/sim/kernel/world.h"
#include "harness/util/nearest.h"
#include "nemesis/rounds/round_variations.h"
#include "nemesis/rounds/tuning.h"
#include "nemesis/schedule/named_rounds.h"

namespace clew::explore {
namespace {

using rounds::in_elections;

constexpr std::size_t sweep_account = 0, generated_account = 1, swarm_account = 2;

const std::string measuring_step = "election#0/partition";
// Below the limit of the liveness check, for a system that need not fail over.
constexpr Nanos longest_election = std::chrono::seconds(50);

// It ends with the first write of a new leader.
FaultRecord measuring_cut(bool has_leader) {
  FaultRecord cut = until_failover(measuring_step, "partition", has_leader ? "leader" : "one", {});
  cut.until.count = 1;
  cut.planned_heal = longest_election;
  return cut;
}

// A search cannot see who leads each group, so it hits each node.
ExamPlan exam_of(const Subject& subject) {
  ExamPlan plan = subject.exam();
  for (ExamPlan::Entry& entry : plan.entries)
    if (std::exchange(entry.is_for_each_group, false))
      entry.targets = subject.sizes().front().available.nodes;
  return plan;
}

// The quickest of the failovers, since a split vote doubles one. Nothing if no write succeeded
// without the leader.
std::optional<Nanos> measured_election(const std::vector<FaultRecord>& played) {
  Nanos quickest = longest_election * 9 / 10;
  for (const FaultRecord& step : played)
    // A kill may tell the others at once.
    if ((step.id == measuring_step || (awaits_failover(step) && step.fault != "kill")) &&
        step.applied != never && step.healing != never && step.verified)
      quickest = std::min(quickest, step.healing - step.applied);
  return quickest < longest_election * 9 / 10 ? std::optional(quickest) : std::nullopt;
}

}  // namespace

RunPlanner::RunPlanner(const Subject& subject, std::uint64_t seed, const std::string& shard)
    : subject_(subject),
      seed_(seed),
      shard_(shard),
      sweep_(subject.sizes().front().available, parse_shard(shard).index - 1,
             parse_shard(shard).count),
      exam_(exam_of(subject)) {
  exam_.set_pace(
      {.longest_outage =
           std::max(progress_limit, subject.system().facts().slowest_start + progress_limit / 2)});
  exam_.observe_by([&subject](const std::string& situation) {
    return !contains(subject.sizes().front().available.unobservable, situation);
  });
  const rounds::AvailableFaults& available = subject.sizes().front().available;
  const bool has_faults = available.named_rounds.empty() && !available.faults.empty();
  accounts_[sweep_account].is_open = has_faults && sweep_.has_operations();
  accounts_[swarm_account].is_open = has_faults;
}

std::uint64_t RunPlanner::next_seed() {
  return derived_seed(seed_,
                      "run " + std::to_string(seeds_++) + (shard_.empty() ? "" : " of " + shard_));
}

// The seed also decides the simulated machine.
std::uint64_t RunPlanner::seed_for(const RunShape& shape) {
  while (true) {
    const std::uint64_t seed = next_seed();
    const sim::World world = sim::World::draw(seed);
    if (shape.processors > 1
            ? world.processors > 1
            : world.processors == 1 && (world.slows_polling || !has_costly_starts()))
      return seed;
  }
}

void RunPlanner::allow_code_stalls() {
  if (std::ranges::count(subject_.sizes().front().available.slowing, "stall", &FaultSpec::fault) >
      0)
    generated_.allow_code_stalls(seed_);
}

// The open ones. A run that is under way counts as a usual one.
std::vector<std::size_t> RunPlanner::accounts_by_use() const {
  std::vector<std::size_t> open;
  for (std::size_t i = 0; i < accounts_.size(); ++i)
    if (accounts_.at(i).is_open) open.push_back(i);
  std::ranges::stable_sort(open, {}, [&](std::size_t it) {
    return accounts_.at(it).used + accounts_.at(it).under_way * usual_use_;
  });
  return open;
}

int RunPlanner::variations_for(std::size_t turn) const {
  if (shares_runs()) return runs_ % 2;
  const Account& account = accounts_.at(turn);
  const double share = turn == sweep_account ? tuning::varied_share_of_sweep : tuning::varied_share;
  // It must have been earned in advance, or a short search would have little else.
  const double cost = tuning::cost_of_variation * account.used / std::max(account.runs, 1);
  const bool is_earned = account.runs > 0 && account.varied + cost <= share * (account.used + cost);
  return is_earned ? 1 + account.varied_runs % 2 : 0;
}

Nanos RunPlanner::next_length(const RunShape& shape, Nanos time_left) const {
  const TestArguments& test = subject_.test();
  const Nanos usual = in_elections(
      std::min(tuning::shortest_run + tuning::run_growth * runs_, tuning::longest_run), election_);
  if (!subject_.is_open("time-limit")) return test.time_limit;
  if (shape.traits.is_contended)
    return rounds::tuning::hot_slices * (rounds::tuning::contended_round +
                                         in_elections(rounds::tuning::longest_moment, election_));
  if (!test.simulated)
    return std::chrono::ceil<std::chrono::seconds>(std::clamp<Nanos>(
        time_left - tuning::lab_run / 3, election_, std::max<Nanos>(tuning::lab_run, usual)));
  // So a run with variations takes about as long.
  return (has_costly_starts() ? costs_.length_within(time_left) : usual) * 3 /
         (3 + shape.variations);
}

RunPlanner::Run RunPlanner::draw(const RunShape& shape, const std::vector<std::size_t>& accounts,
                                 Nanos length, rounds::Source* first_start) {
  rounds::ScheduleSetting setting{
      .available = shape.variant->available,
      .election = election_,
      .length = length,
      .seed = seed_for(shape),
      .traits = shape.traits,
      .chance_to_keep = [&](const auto& round) { return repeats_.weight(round); },
      .first_start = first_start};
  for (const std::size_t it : accounts) setting.sources.push_back(accounts_.at(it).source);
  // The experiments share the time of the scenarios.
  if (runs_ > 0 && shape.variant == &subject_.sizes().front() &&
      std::ranges::count(accounts, generated_account) > 0)
    setting.sources.push_back(&exam_);
  rounds::DrawnSchedule drawn = draw_rounds(setting);
  return {plan_run(subject_, shape, std::move(drawn.steps), election_, length, setting.seed), shape,
          std::move(drawn.sources)};
}

// After the quick experiments it has one round of each source.
RunPlanner::Run RunPlanner::first_run() {
  const TestArguments& test = subject_.test();
  Rng rng = Rng::stream(seed_, "first run of " + shard_);
  Run run = draw(variations_.next({}, rng), accounts_by_use(), {}, nullptr);
  RunPlan& plan = run.plan;
  if (test.simulated) subject_.set(plan, "latency", "3ms");  // An election may be far quicker.
  const rounds::AvailableFaults& available = run.shape.variant->available;
  std::vector<FaultRecord> first;
  if (available.nodes.size() > 2) {
    // No client may be stuck in a request while the others could serve it.
    subject_.set(plan, "read-timeout", "400ms");
    plan.options.erase("patient-writers");
    first.push_back(measuring_cut(available.has_leader));
  } else {
    election_ = rounds::tuning::shortest_election;  // So small a cluster has none.
  }
  exam_.allow_only_quick(true);
  const rounds::DrawnSchedule quick =
      rounds::draw_rounds({available, election_, never, plan.seed, {&exam_}});
  exam_.allow_only_quick(false);
  first.insert(first.end(), quick.steps.begin(), quick.steps.end());
  // The load ends with the last round, so only a slow system takes this time.
  plan.time_limit +=
      std::ssize(named_rounds(first)) * (test.simulated ? longest_election : longest_election / 4) +
      (subject_.is_open("time-limit") ? longest_election / 2 : Nanos{0});
  plan.schedule.insert(plan.schedule.begin(), first.begin(), first.end());
  return run;
}

RunPlanner::Run RunPlanner::next_run(Nanos time_left) {
  while (true) {
    std::vector<std::size_t> accounts = accounts_by_use();
    Account& account = accounts_.at(accounts.front());
    const std::size_t turn = accounts.front();
    if (!shares_runs()) accounts.resize(1);
    Rng rng = Rng::stream(next_seed(), "variations");
    RunShape shape =
        variations_.next({.source = shares_runs() ? "all" : account.done.name,
                          .count = variations_for(turn),
                          .has_generated_rounds = shares_runs() || turn == generated_account,
                          .has_code_stalls = generated_.has_code_stalls(),
                          .has_costly_starts = has_costly_starts()},
                         rng);
    shape.has_thin_load = has_costly_starts() || (turn == sweep_account && !shares_runs());
    // A size or a workload must first have started without a fault.
    const bool hits_first_start =
        accounts_[sweep_account].is_open && subject_.has_started(*shape.variant) &&
        (sweep_.observes_first_start() || (shares_runs() ? runs_ : account.runs) % 3 == 2);
    // Once the sweep has moments, its rounds gain nothing from a new cluster.
    const bool is_long = turn == sweep_account && account.runs > 0 && !shares_runs() &&
                         subject_.is_open("time-limit");
    Run run =
        draw(shape, accounts,
             is_long ? in_elections(tuning::longest_run, election_) : next_length(shape, time_left),
             hits_first_start ? &sweep_.first_start() : nullptr);
    const bool has_rounds = std::ranges::any_of(
        run.sources, [&](const auto& it) { return it.second != &sweep_.first_start(); });
    if (has_rounds && rng.unit() <= repeats_.weight(run.plan)) {
      run.turn = turn;
      ++account.runs;
      account.varied_runs += shape.variations > 0 ? 1 : 0;
      ++account.under_way;
      ++runs_;
      return run;
    }
    sweep_.learn(run.plan.schedule, {});
    // A sweep that is done gives up its turn, until a later run has shown it something new.
    if (!has_rounds) account.used += usual_use_;
  }
}

RunPlanner::Run RunPlanner::plain_run(rounds::Source& source, Nanos election, Nanos time_left) {
  const RunShape shape{.variant = &subject_.sizes().front(), .has_thin_load = true};
  const Nanos length =
      shares_runs() ? next_length(shape, time_left) : in_elections(tuning::timed_run, election);
  std::uint64_t seed = seed_for(shape);
  while (!sim::World::draw(seed).slows_polling) seed = seed_for(shape);  // Timers change the times.
  rounds::DrawnSchedule drawn =
      rounds::draw_rounds({shape.variant->available, election, length, seed, {&source}});
  RunPlan plan = plan_run(subject_, shape, std::move(drawn.steps), election, length, 0);
  plan.seed = seed;
  if (subject_.test().simulated) {
    subject_.set(plan, "latency", "3ms");
    subject_.set(plan, "fsync-time", "1ms");
    // A slower build must have the time to show how slow it is.
    if (subject_.is_open("time-limit")) plan.time_limit *= 3;
  }
  return {std::move(plan), shape};
}

void RunPlanner::exchange(rounds::Memory& memory) {
  for (Account& it : accounts_) it.source->exchange(memory);
  variations_.exchange(memory);
}

void RunPlanner::learn(const Run& run, const RunRecord& trial) {
  if (run.turn) --accounts_.at(*run.turn).under_way;
  const rounds::Played played = played_in(trial);
  if (const std::optional<Nanos> election = measured_election(played.steps); election && runs_ == 0)
    election_ = std::max(rounds::tuning::shortest_election, in_elections(1, *election));
  exam_.learn({}, played);
  if (played.steps.empty()) variations_.put_back(run.shape);
  if (subject_.test().simulated) costs_.see(run.plan, trial);
  if (run.sources.empty()) return;
  // An experiment may last a minute, so no cell plays it again.
  std::vector<FaultRecord> drawn = run.plan.schedule;
  std::erase_if(drawn, [&](const FaultRecord& it) {
    return !run.sources.contains(round_of(it)) || run.sources.at(round_of(it)) == &exam_;
  });
  for (Account& it : accounts_) it.source->learn(drawn, played);
  charge(run, trial);
}

// The sources of a run divide its cost by the time that their rounds took.
void RunPlanner::charge(const Run& run, const RunRecord& trial) {
  std::array<double, 3> times{};
  if (run.turn) times.at(*run.turn) = 1;  // Also for a run without results.
  if (trial.results)
    for (const rounds::Round& round : named_rounds(trial.results->faults))
      if (const auto drawn = run.sources.find(round_of(round.front())); drawn != run.sources.end())
        for (std::size_t i = 0; i < accounts_.size(); ++i)
          if (accounts_.at(i).source == drawn->second) {
            times.at(i) += static_cast<double>((length_as_played(round) + election_).count());
            ++accounts_.at(i).done.rounds;
          }
  if (!run.turn) return;  // The first run is mostly for experiments.
  if (!subject_.test().simulated)
    usual_use_ = std::chrono::duration<double>(trial.took).count();
  else if (trial.calls > 0)
    usual_use_ = static_cast<double>(trial.calls);
  const double all = times[0] + times[1] + times[2];
  // A run that was cut off has no count. It took several times as long as the others.
  const double use = subject_.test().simulated && trial.was_cut_short ? 5 * usual_use_ : usual_use_;
  for (std::size_t i = 0; i < accounts_.size(); ++i) {
    accounts_.at(i).used += use * times.at(i) / all;
    if (run.shape.variations > 0) accounts_.at(i).varied += use * times.at(i) / all;
    accounts_.at(i).done.took += std::chrono::round<Nanos>(trial.took * (times.at(i) / all));
  }
}

void RunPlanner::report(Exploration& exploration) const {
  exploration.election = election_;
  exploration.sources.clear();
  for (const Account& it : accounts_)
    if (it.is_open) exploration.sources.push_back(it.done);
  if (!accounts_[sweep_account].is_open) return;
  exploration.sweep = sweep_.grid();
  exploration.sweep.took = accounts_[sweep_account].done.took;
}

}  // namespace clew::explore
