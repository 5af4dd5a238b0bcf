// The schedules that clew explore draws, and how it minimizes them.

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <map>
#include <ranges>
#include <set>
#include <utility>

#include "harness/campaigns/explore/costs.h"
#include "harness/campaigns/explore/repeats.h"
#include "harness/campaigns/minimize/shrinker.h"
#include "harness/fault_effects.h"
#include "harness/fault_state/round_step.h"
#include "nemesis/rounds/generated_rounds.h"
#include "nemesis/rounds/random_schedule.h"
#include "nemesis/rounds/round_kind.h"
#include "nemesis/rounds/swarm.h"
#include "nemesis/rounds/sweep.h"
#include "nemesis/schedule/named_rounds.h"
#include "nemesis/schedule/plan.h"
#include "nemesis/schedule/scenarios.h"
#include "nemesis/schedule/schedule_file.h"
#include "reports/results/causes.h"
#include "tests/cli/played_plan.h"
#include "tests/nemesis/schedule/all_faults.h"
#include "tests/support/findings.h"

namespace clew::explore {
namespace {

using rounds::GeneratedRounds;
using testing::all_faults;
using testing::expect_playable;
using testing::played_plan;
constexpr Nanos election = std::chrono::seconds(1), length = 20 * election;

std::vector<FaultRecord> drawn(const rounds::AvailableFaults& available, std::uint64_t seed,
                               const rounds::RunTraits& traits = {}) {
  GeneratedRounds source;
  return rounds::draw_rounds({available, election, 2 * length, seed, {&source}, traits}).steps;
}

// The steps of so many runs, of which each takes effect unless it is of the fault `vain`.
std::vector<FaultRecord> searched(rounds::Source& source, int runs, const std::string& vain = "",
                                  const rounds::AvailableFaults& available = all_faults()) {
  std::vector<FaultRecord> all;
  for (std::uint64_t seed = 0; std::cmp_less(seed, runs); ++seed) {
    auto steps = rounds::draw_rounds({available, election, 2 * length, seed, {&source}}).steps;
    expect_playable(steps, available);
    for (FaultRecord& step : steps) {
      step.applied = step.healed = step.planned + election;
      step.verified = step.fault != vain;
    }
    source.learn(steps, {steps});
    for (FaultRecord& step : steps) step.id = std::to_string(seed) + " " + step.id;
    all.insert(all.end(), steps.begin(), steps.end());
  }
  return all;
}

TEST(ExplorePlans, EachSeedDrawsAScheduleOfItsOwnThatCanBePlayed) {
  const rounds::AvailableFaults available = all_faults();
  std::set<std::string> texts, events;
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    const std::vector<FaultRecord> schedule = drawn(available, seed);
    expect_playable(schedule, available);
    texts.insert(schedule_to_toml(schedule));
    EXPECT_TRUE(texts.contains(schedule_to_toml(drawn(available, seed))));
    for (const FaultRecord& fault : schedule) events.insert(fault.on.event);
  }
  EXPECT_EQ(texts.size(), 100U);
  for (const char* event :
       {"", "ack", "applied", "file", "fsync", "healed", "leader", "reached", "send"})
    EXPECT_TRUE(events.contains(event)) << event;
}

TEST(ExplorePlans, CostlyStartsMakeRoundsWithManyOfThemRare) {
  const rounds::AvailableFaults available = all_faults();
  const auto starts_per_round = [&](bool has_costly_starts) {
    GeneratedRounds source;
    const auto schedule =
        rounds::draw_rounds({available, election, 100 * length, 1, {&source}, {has_costly_starts}})
            .steps;
    expect_playable(schedule, available);
    const auto crashes = std::ranges::count(schedule, "power-loss", &FaultRecord::fault);
    EXPECT_GT(crashes, 20);
    return rounds::server_starts(schedule, available.nodes.size()) /
           static_cast<double>(named_rounds(schedule).size());
  };
  EXPECT_LT(1.3 * starts_per_round(true), starts_per_round(false));
}

TEST(ExploreDoubts, OnlyWhatIsNoWrongDataMayDependOnTimingWhateverItsWords) {
  const auto failure_of = [](const char* checker, const char* anomaly) {
    Results results{.system = "my", .workload = "register"};
    testing::add_finding(
        results,
        {.checker = checker, .anomaly = anomaly, .signature = {.text = "the checksum is wrong"}});
    return testing::ruled(results);
  };
  EXPECT_TRUE(may_depend_on_timing(failure_of("incidents", "exited")));
  EXPECT_FALSE(may_depend_on_timing(failure_of("server-health", "says-corrupt")));
  EXPECT_FALSE(may_depend_on_timing(failure_of("revisions", "revision-twice")));
}

TEST(ExplorePlans, OnlyACostlyStartIsPlannedForAndItsRunsFitTheBudget) {
  using std::chrono::seconds;
  const RunPlan plan{.schedule = {{.id = "last", .planned = seconds(10)}}};
  RunRecord run{
      .took = seconds(20), .results = Results{.faults = plan.schedule}, .start_cost = seconds(2)};
  Costs costs;
  costs.see(plan, run);
  EXPECT_TRUE(costs.has_costly_starts());
  EXPECT_EQ(costs.length_within(seconds(600)), seconds(30)) << "three times the longest run";
  EXPECT_LT(costs.length_within(seconds(30)), seconds(15));
  run.start_cost = std::chrono::milliseconds(100);
  costs.see(plan, run);
  EXPECT_FALSE(costs.has_costly_starts());
}

TEST(ExplorePlans, OnlyAWalkChangesTheMembersMoreThanOnce) {
  rounds::AvailableFaults available = all_faults();
  available.scenarios.clear();
  std::ptrdiff_t most = 0;
  for (std::uint64_t seed = 0; seed < 100; ++seed)
    for (const auto& round : named_rounds(drawn(available, seed)))
      if (step_of(round.front()).scenario != "walk")
        most = std::max(most, std::ranges::count_if(round, [](const FaultRecord& step) {
                          return effects_of(step).changes_membership;
                        }));
  EXPECT_EQ(most, 1);
}

TEST(ExplorePlans, NoTwoChangesOfAWalkWaitForTheSameEvent) {
  const rounds::AvailableFaults available = all_faults();
  std::size_t longest = 0;
  for (std::uint64_t seed = 0; seed < 100; ++seed)
    for (const auto& round : named_rounds(drawn(available, seed))) {
      if (step_of(round.front()).scenario != "walk") continue;
      std::set<std::string> events;
      for (const FaultRecord& step : round) {
        if (step.kind != "remove") continue;
        Trigger end = step.until;
        if (end.after.empty() && !end.names_fault()) end.after = step.id;
        for (const Trigger& it : {step.on, end})
          EXPECT_TRUE(events.insert(it.match + it.after).second) << schedule_to_toml(round);
      }
      longest = std::max(longest, events.size());
    }
  EXPECT_EQ(longest, 8U);
}

TEST(ExplorePlans, WhatKeepsLeadingToAKnownFailureBecomesRare) {
  const RunPlan small{.options = {{"initial-settings", "log=1 tick=5"}}},
      large{.options = {{"initial-settings", "log=9 tick=5"}}};
  const FaultRecord harmless{.id = "succession#1/a", .fault = "pause", .due = election},
      fatal{.id = "crashes#2/a", .fault = "disk", .due = 2 * election};
  Repeats repeats;
  const auto disk_faults = [&] {
    GeneratedRounds source;
    return std::ranges::count(
        rounds::draw_rounds({all_faults(),
                             election,
                             300 * length,
                             1,
                             {&source},
                             {},
                             [&](const auto& round) { return repeats.weight(round); }})
            .steps,
        "disk", &FaultRecord::fault);
  };
  const auto at_first = disk_faults();
  for (int i = 0; i < 5; ++i) {
    repeats.see(small, {.results = Results{.faults = {harmless, fatal}}}, true);
    repeats.see(large, {.results = Results{.faults = {harmless}}}, false);
  }
  EXPECT_EQ(repeats.weight(large), 1);
  EXPECT_LT(repeats.weight(small), 0.2);
  EXPECT_EQ(repeats.weight(std::vector{harmless}), 1);
  EXPECT_LT(3 * disk_faults(), at_first);
  EXPECT_GT(disk_faults(), 0);
}

TEST(ExplorePlans, NodesCrashAgainAfterTornWritesSnapshotsAndNewMembers) {
  const rounds::AvailableFaults available = all_faults();
  std::set<std::string> between_crashes;
  std::ptrdiff_t deepest = 0;
  for (std::uint64_t seed = 0; seed < 100; ++seed)
    for (const auto& round : named_rounds(drawn(available, seed))) {
      if (step_of(round.front()).scenario != "crashes") continue;
      const std::string victims = "hit:" + round.front().id;
      const auto crashes_them = [&](const FaultRecord& step) {
        return step.target == victims && effects_of(step).stops_nodes;
      };
      deepest = std::max(deepest, 1 + std::ranges::count_if(round, crashes_them));
      for (auto step = round.begin() + 1; step != round.end(); ++step)
        if (std::any_of(step + 1, round.end(), crashes_them))
          between_crashes.insert(step->fault + parameter_of(*step, "kept"));
      const auto last = std::ranges::find(round, "elect", &FaultRecord::fault);
      ASSERT_NE(last, round.end());
      EXPECT_EQ(last->target, victims);
    }
  EXPECT_GE(deepest, 4);
  for (const char* fault : {"power-loss0.5", "flood", "membership", "disk"})
    EXPECT_TRUE(between_crashes.contains(fault)) << fault;
}

TEST(ExplorePlans, EachKindOfRoundHasItsTurnAndEachScenarioBeforeAnyComesAgain) {
  GeneratedRounds source;
  std::map<std::string, int> counts;
  for (const auto& round : named_rounds(searched(source, 60))) {
    const std::string name = step_of(round.front()).scenario;
    ++counts[name.substr(name.find(' ') + 1)];
  }
  for (const rounds::RoundKind& kind : rounds::generated_rounds())
    EXPECT_GT(counts[kind.name], 3) << kind.name;
  std::set<int> turns;
  for (const std::string& name : scenario_names()) turns.insert(counts[name]);
  EXPECT_GT(*turns.rbegin(), 0);
  EXPECT_LE(*turns.rbegin() - *turns.begin(), 1);
}

TEST(ExplorePlans, TheTraitsOfARunBringLooksLastingFaultsAndLargeData) {
  const auto counts = [](const rounds::RunTraits& traits) {
    std::array<bool, 3> has{};
    for (std::uint64_t seed = 0; seed < 10; ++seed)
      for (const FaultRecord& step : drawn(all_faults(), seed, traits)) {
        if (step.looks_first) { EXPECT_FALSE(step.on.is_of_disk()) << "the call would wait"; }
        has[0] |= step.looks_first && effects_of(step).restarts_servers;
        has[1] |= step.until.match.find("/mark") != std::string::npos;
        has[2] |= !parameter_of(step, "megabytes").empty();
      }
    return has;
  };
  EXPECT_EQ(counts({}), (std::array{false, false, false}));
  EXPECT_EQ(counts({.looks = true}), (std::array{true, false, false}));
  EXPECT_EQ(counts({.has_lasting_faults = true}), (std::array{false, true, false}));
  EXPECT_EQ(counts({.has_large_data = true}), (std::array{false, false, true}));
}

TEST(ExplorePlans, TheLabGetsNoEventThatItCannotReport) {
  rounds::AvailableFaults available = all_faults();
  available.has_fine_events = false;
  for (std::uint64_t seed = 0; seed < 40; ++seed) {
    const auto schedule = drawn(available, seed);
    expect_playable(schedule, available);
    EXPECT_TRUE(std::ranges::none_of(schedule, waits_for_file));
    EXPECT_TRUE(std::ranges::none_of(schedule, waits_for_message));
  }
}

TEST(Swarm, ARunHasAFewKindsOfFaultThatOverlapAndAllKindsGetSimilarTurns) {
  rounds::Swarm swarm;
  std::map<std::string, int> steps, steps_by_kind;
  std::map<std::string, std::set<std::string>> kinds_by_run;
  for (const auto& round : named_rounds(searched(swarm, 60))) {
    EXPECT_TRUE(round.front().looks_first);
    EXPECT_GE(round.size(), 3U);
    EXPECT_LE(std::ranges::count_if(
                  round, [](const auto& it) { return effects_of(it).changes_membership; }),
              1);
    for (const FaultRecord& step : round | std::views::drop(1)) {
      ++steps[step.fault];
      ++steps_by_kind[step.fault + ":" + step.kind];
      kinds_by_run[step.id.substr(0, step.id.find(' '))].insert(step.fault);
    }
  }
  for (const auto& [run, kinds] : kinds_by_run) EXPECT_LE(kinds.size(), 6U) << run;
  EXPECT_EQ(steps.size(), all_faults().faults.size() + 3) << "elect, flood and client-pause";
  const auto [fewest, most] = std::ranges::minmax(steps_by_kind | std::views::values);
  EXPECT_LT(most, 4 * fewest) << ::testing::PrintToString(steps_by_kind);
  EXPECT_LT(std::ranges::max(steps | std::views::values), 5 * steps["kill"])
      << "a fault with many kinds must not prevail";
}

TEST(Swarm, AFaultThatTakesNoEffectGetsMoreTurnsButNotAll) {
  const auto kills = [](const std::string& vain) {
    rounds::Swarm swarm;
    return std::ranges::count(searched(swarm, 60, vain), "kill", &FaultRecord::fault);
  };
  EXPECT_GT(4 * kills("kill"), 5 * kills(""));
  EXPECT_LT(kills("kill"), 3 * kills(""));
}

TEST(Swarm, ABareMajorityWhichMeetsNoOtherFaultIsNotInEveryRun) {
  rounds::AvailableFaults available = all_faults();
  available.checks_recovery = true;
  rounds::Swarm swarm;
  std::set<std::string> runs;
  for (const FaultRecord& step : searched(swarm, 100, "", available))
    if (step.fault == "quorum") runs.insert(step.id.substr(0, step.id.find(' ')));
  EXPECT_GT(runs.size(), 5U);
  EXPECT_LT(runs.size(), 60U);
}

TEST(ExplorePlans, SourcesThatShareARunEachGetARoundHoweverShortItIs) {
  const rounds::AvailableFaults available = all_faults();
  rounds::Sweep sweep(available);
  GeneratedRounds generated;
  rounds::Swarm swarm;
  std::set<rounds::Source*> sources;
  for (const auto& [round, source] :
       rounds::draw_rounds({available, election, {}, 1, {&sweep, &generated, &swarm}}).sources)
    EXPECT_TRUE(sources.insert(source).second) << round;
  EXPECT_EQ(sources.size(), 3U);
}

TEST(ExplorePlans, ASystemWithoutALeaderGetsNoFaultThatNeedsOne) {
  rounds::AvailableFaults available = all_faults();
  available.has_leader = false;
  available.deposing.clear();
  available.scenarios.clear();
  for (std::uint64_t seed = 0; seed < 50; ++seed) {
    const std::string text = schedule_to_toml(drawn(available, seed));
    EXPECT_EQ(text.find("leader"), std::string::npos) << text;
  }
}

TEST(ExplorePlans, MinimizingEndsAtTheFaultsThatTheFailureNeeds) {
  const rounds::AvailableFaults available = all_faults();
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    const RunPlan whole{seed, {{"rounds", "true"}}, drawn(available, seed), length};
    Rng rng(seed);
    const std::set<std::string> needed{rng.pick(whole.schedule).id, rng.pick(whole.schedule).id};
    PlanShrinker shrinker(played_plan(whole), {.is_deterministic = true, .is_first_known = true});
    while (const std::optional<Proposal> next = shrinker.next()) {
      expect_playable(next->plan.schedule, available);
      const auto is_needed = [&](const FaultRecord& fault) { return needed.contains(fault.id); };
      if (std::ranges::count_if(next->plan.schedule, is_needed) == std::ssize(needed))
        shrinker.see(next->number, {Trial::Outcome::same, played_plan(next->plan)});
    }
    EXPECT_EQ(shrinker.accepted().back().failure.plan.schedule.size(), needed.size()) << seed;
  }
}

}  // namespace
}  // namespace clew::explore
