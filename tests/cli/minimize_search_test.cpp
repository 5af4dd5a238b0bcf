// The minimizer, against made-up bugs.

#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "harness/campaigns/minimize/minimizer.h"
#include "harness/rng.h"
#include "nemesis/schedule/scenarios.h"
#include "nemesis/schedule/schedule_file.h"
#include "tests/cli/played_plan.h"

namespace clew {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using testing::played_plan;

RunPlan of_scenarios(const std::vector<std::string>& names) {
  RunPlan plan{.options = {{"concurrency", "40"}, {"nodes", "5"}}};
  for (const std::string& name : names)
    for (const FaultRecord& step : scenario_at(name, name + "#1", plan.time_limit += seconds(60)))
      plan.schedule.push_back(step);
  return plan;
}

RunPlan some_scenarios() {
  return of_scenarios({"all-restart", "elected-crash", "even-split", "late-entries", "left-behind",
                       "lone-leader", "longer-log", "sleeping-pair", "stale-voter", "upkeep"});
}

std::set<std::string> ids_of(const RunPlan& plan) {
  std::set<std::string> ids;
  for (const FaultRecord& fault : plan.schedule) ids.insert(fault.id);
  return ids;
}

// `chance` says how likely a plan is to fail. The budget is in runs.
Minimizer minimized(Minimizer minimizer, const std::function<double(const RunPlan&)>& chance,
                    int budget, std::uint64_t seed = 1) {
  Rng rng(seed);
  for (double runs = 0; const auto attempt = minimizer.next(runs / budget); ++runs)
    minimizer.see(*attempt, {rng.chance(chance(attempt->plan)) ? Trial::Outcome::same
                                                               : Trial::Outcome::passed,
                             played_plan(attempt->plan), seconds(1)});
  EXPECT_TRUE(minimizer.is_done());
  return minimizer;
}

// It needs these faults, 10 clients and 3 nodes, and then shows by chance.
struct LabBug {
  std::set<std::string> needed{};
  double chance = 1;
  int budget = 1000;
  std::uint64_t seed = 1;

  Minimizer minimize() const {
    const auto chance_of = [this](const RunPlan& it) {
      const bool possible = std::ranges::includes(ids_of(it), needed) &&
                            it.number("concurrency") >= 10 && it.number("nodes") >= 3;
      return possible ? chance : 0;
    };
    return minimized(
        {played_plan(some_scenarios()), {}, {.rate_of_smallest = true, .regression_test = false}},
        chance_of, budget, seed);
  }
};

TEST(Minimize, KeepsOnlyWhatTheBugNeeds) {
  const LabBug bug{{"elected-crash#1/crash", "sleeping-pair#1/cut"}};
  const Minimizer done = bug.minimize();
  ASSERT_TRUE(done.has_failure());
  const RunPlan& plan = done.smallest().failure.plan;
  EXPECT_EQ(ids_of(plan), bug.needed);
  EXPECT_EQ(plan.number("concurrency"), 10);
  EXPECT_LT(plan.time_limit, seconds(20));
  EXPECT_EQ(done.rate_of_smallest().hits, 8U);
}

TEST(Minimize, ANoisyBugMostlyGetsSmallInTheRunsOfAQuarterOfAnHour) {
  int small = 0;
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    const Minimizer done = LabBug{{"left-behind#1/leader"}, 0.7, 100, seed}.minimize();
    small += done.has_failure() && done.smallest().failure.plan.schedule.size() <= 6 ? 1 : 0;
  }
  EXPECT_GE(small, 17);
}

TEST(Minimize, SaysWhenNoFaultIsNeededOrNothingFails) {
  const Minimizer done = LabBug{}.minimize();
  ASSERT_TRUE(done.has_failure());
  EXPECT_TRUE(done.smallest().failure.plan.schedule.empty());
  EXPECT_FALSE(LabBug{.chance = 0}.minimize().has_failure());
}

TEST(Minimize, WithoutFaultsARunInRoundsLastsNoLongerThanItsRoundsDid) {
  const FaultRecord pause{.id = "chain#1/pause",
                          .fault = "pause",
                          .target = "one",
                          .planned = seconds(1),
                          .planned_heal = seconds(2)};
  const FailedPlan first = played_plan(
      {.options = {{"rounds", "true"}}, .schedule = {pause}, .time_limit = seconds(100)});
  const Minimizer done = minimized(
      {first, {.is_deterministic = true, .is_first_known = true}, {}},
      [](const RunPlan&) { return 1.0; }, 100);
  EXPECT_TRUE(done.smallest().failure.plan.schedule.empty());
  EXPECT_LT(done.smallest().failure.plan.time_limit, seconds(4));
}

TEST(Minimize, AtTheEndOfTheBudgetItGivesTheBestSoFar) {
  const Minimizer done = LabBug{.needed = {"sleeping-pair#1/cut"}, .budget = 14}.minimize();
  ASSERT_TRUE(done.has_failure());
  EXPECT_LT(done.rate_of_smallest().tries, 8U);
  EXPECT_TRUE(ids_of(done.smallest().failure.plan).contains("sleeping-pair#1/cut"));
}

TEST(Minimize, LeavesOutWhatCameAfterTheSymptom) {
  FailedPlan failure = played_plan(some_scenarios());
  failure.symptom = seconds(230);
  EXPECT_EQ(episodes_of(failure).size(), 3U);
}

TEST(Minimize, EveryScheduleThatItTriesCanBeRead) {
  for (const std::string& name : scenario_names()) {
    const FailedPlan failure = played_plan(of_scenarios({name}));
    std::vector<PlanVariant> variants = tightened_variants(failure, seconds(1));
    for (const FaultRecord& dropped : failure.plan.schedule)
      variants.push_back(
          {{}, keeping(episodes_of(failure), failure, [&](const FaultRecord& it, std::size_t) {
             return it.id != dropped.id;
           })});
    for (const PlanVariant& variant : variants) {
      if (variant.episodes.empty()) continue;
      const RunPlan plan = with_episodes({}, repeated_episodes(variant.episodes, 2, false));
      EXPECT_EQ(parse_schedule(schedule_to_toml(plan.schedule), name, {}).size(),
                plan.schedule.size());
    }
  }
}

TEST(Minimize, RepeatsEveryRoundButTheFirstStart) {
  const Episodes episodes{{.faults = {{.id = "first-start#1/kill", .fault = "kill"}}},
                          {.faults = {{.id = "crashes#2/kill", .fault = "kill"}}}};
  EXPECT_EQ(ids_of(with_episodes({}, repeated_episodes(episodes, 2, true))),
            (std::set<std::string>{"first-start#1/kill", "crashes#2.1/kill", "crashes#2.2/kill"}));
}

TEST(Minimize, TriesASuspectFirstWithoutItsScenario) {
  FailedPlan failure = played_plan(some_scenarios());
  failure.suspects = {{"elected-crash#1/crash"}};
  EXPECT_EQ(ids_of(PlanShrinker(failure, {}).next().value().plan),
            std::set<std::string>{"elected-crash#1/crash"});
}

FailedPlan cut_then_kill(const std::string& kill) {
  return played_plan(
      {.options = {{"rounds", "true"}},
       .schedule = parse_schedule(
           R"(fault = [{ id = "cut", fault = "partition", target = "leader", at = "1s", lasts = "2s" },)"
           R"({ id = "kill", fault = "kill", )" +
               kill + "}]",
           "test", {})});
}

TEST(Minimize, AFaultThatWaitedForADroppedOneKeepsItsLengthAndRole) {
  const FailedPlan failure =
      cut_then_kill(R"(target = "hit:cut", on = { applied = "cut" }, until = { healed = "cut" })");
  const Episodes kept = keeping(episodes_of(failure), failure,
                                [](const FaultRecord& it, std::size_t) { return it.id == "kill"; });
  EXPECT_EQ(kept.at(0).start, milliseconds(1010));
  EXPECT_EQ(schedule_to_toml(kept.at(0).faults),
            "[[fault]]\nid = \"kill\"\nfault = \"kill\"\ntarget = \"follower\"\n"
            "at = \"0s\"\nlasts = \"5ms\"\n");
}

TEST(Minimize, AFaultThatMetAnElectionByChanceWaitsForIt) {
  FailedPlan failure = cut_then_kill(R"(target = "leader", at = "2s", lasts = "1s")");
  failure.leaders = {{"n1", 1, seconds(0)}, {"n2", 2, milliseconds(1990)}};
  const std::vector<PlanVariant> variants = tightened_variants(failure, seconds(1));
  EXPECT_EQ(
      variants.at(0).episodes.at(0).faults.at(1).on,
      (Trigger{.event = "leader", .match = "any", .after = "cut", .delay = milliseconds(10)}));
}

TEST(Minimize, ARareFailureBecomesLikelyAndIsMeasuredOnNewSeeds) {
  std::multiset<std::uint64_t> seeds;
  const auto chance = [&](const RunPlan& plan) {
    if (plan.schedule.size() > 2) seeds.insert(plan.seed);
    double to_pass = 1;
    for (const FaultRecord& fault : plan.schedule)
      if (fault.fault == "kill") to_pass *= fault.target == "n2" ? 0.85 : 0.995;
    return 1 - to_pass;
  };
  const Minimizer done = minimized({cut_then_kill(R"(target = "one", at = "2s", lasts = "1s")"),
                                    {.is_deterministic = true, .is_first_known = true},
                                    {}},
                                   chance, 400);
  EXPECT_EQ(std::set(seeds.begin(), seeds.end()).size(), seeds.size());
  EXPECT_GT(chance(done.likeliest()), 0.7);
  EXPECT_EQ(done.rate_of_likeliest().rate.hits, 12U);
  EXPECT_TRUE(done.rate_of_likeliest().faults.contains("elect"));
}

TEST(Minimize, TheSmallestSimulationIsMeasuredOnNewSeeds) {
  const Minimizer done = minimized(
      {cut_then_kill(R"(target = "one", at = "2s", lasts = "1s")"),
       {.is_deterministic = true, .is_first_known = true},
       {.rate_of_smallest = true, .regression_test = false}},
      [](const RunPlan& plan) { return plan.seed == 0 ? 1 : 0; }, 400);
  EXPECT_EQ(done.rate_of_smallest().hits, 0U);
  EXPECT_EQ(done.rate_of_smallest().tries, 8U);
}

TEST(Minimize, ADeadlineDoesNotFavourTheRunsThatFailSooner) {
  RateMeasurement measurement;
  measurement.see(1, {Trial::Outcome::same});
  measurement.see(0, {Trial::Outcome::passed});
  measurement.see(3, {Trial::Outcome::same});
  measurement.see(2, {Trial::Outcome::stopped});
  EXPECT_EQ(measurement.result().rate.hits, 1U);
  EXPECT_EQ(measurement.result().rate.tries, 2U);
}

}  // namespace
}  // namespace clew
