#include <gtest/gtest.h>

#include <algorithm>

#include "harness/error.h"
#include "nemesis/executor/round_player.h"
#include "nemesis/rounds/fit_steps.h"
#include "nemesis/schedule/named_rounds.h"
#include "nemesis/schedule/plan.h"
#include "nemesis/schedule/scenarios.h"
#include "nemesis/schedule/schedule_file.h"
#include "tests/nemesis/schedule/all_faults.h"

namespace clew {
namespace {

using std::chrono::seconds;

Nanos end_of(const FaultRecord& entry) {
  return entry.on.event.empty() ? entry.planned_heal : entry.latest + entry.lasts;
}

TEST(Scenarios, BeginWithOneFaultAndWaitForNothingButTheirOwn) {
  for (const std::string& name : scenario_names()) {
    SCOPED_TRACE(name);
    const auto faults = scenario_at(name, "r#1", seconds(10));
    int on_the_clock = 0;
    for (const FaultRecord& entry : faults) {
      EXPECT_EQ(round_of(entry), "r#1");
      EXPECT_GE(entry.planned, seconds(10));
      EXPECT_LE(end_of(entry), seconds(scenario_traits(name).aims.empty() ? 17 : 21));
      EXPECT_NE(entry.fault, "ask") << "not every workload reads";
      if (entry.on.event.empty()) {
        ++on_the_clock;
        continue;
      }
      const bool own = entry.on.event == "applied" || entry.on.event == "healed";
      EXPECT_TRUE(own || !entry.on.after.empty()) << "an event of another round would set it off";
      EXPECT_NE(entry.on.event, "log");
    }
    EXPECT_EQ(on_the_clock, 1);
    for (const FaultRecord& entry : faults) EXPECT_NO_THROW(check_entry(entry, faults, {}));
  }
}

TEST(Scenarios, AnUnknownOneIsToldWithTheNearestName) {
  try {
    parse_nemesis("scenario:lone-leadr");
    FAIL();
  } catch (const UsageError& e) {
    EXPECT_NE(std::string(e.what()).find("did you mean 'lone-leader'?"), std::string::npos);
  }
}

TEST(OverlappingFaults, AreTheSameForTheSameSeedAndReadBackFromTheirFile) {
  const auto draw = [](std::uint64_t seed) {
    return schedule_to_toml(
        draw_overlapping(parse_nemesis("scenario,kill,pause"), seed, seconds(60)));
  };
  EXPECT_EQ(draw(4), draw(4));
  EXPECT_NE(draw(4), draw(5));
  EXPECT_EQ(draw(4), schedule_to_toml(parse_schedule(draw(4), "text", {})));
}

TEST(OverlappingFaults, HaveEachFaultHoweverShortTheRunAndAtMostThreeAtOnce) {
  const auto specs = parse_nemesis("partition,kill,pause,clock,cpu");
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    const auto schedule = draw_overlapping(specs, seed, seconds(1));
    for (const FaultSpec& spec : specs)
      EXPECT_GT(std::ranges::count(schedule, spec.fault, &FaultRecord::fault), 0) << spec.fault;
    for (const auto& round : split_into_rounds(schedule)) EXPECT_LE(round.size(), 3U);
  }
}

// All scenarios, each as one round.
std::vector<FaultRecord> fitted_scenarios(const rounds::AvailableFaults& available) {
  std::vector<FaultRecord> all;
  for (const std::string& name : scenario_names()) {
    std::vector<FaultRecord> round = scenario_at(name, name + "#1", {});
    rounds::fit_steps(round, available);
    for (const FaultRecord& step : round) EXPECT_NO_THROW(check_entry(step, round, {})) << step.id;
    all.insert(all.end(), round.begin(), round.end());
  }
  return all;
}

TEST(FittedRounds, KillServersWhereDisksLoseNothingAndAskForNoLargeValuesWhereAllAreSmall) {
  rounds::AvailableFaults available = testing::all_faults();
  for (const bool has_them : {true, false}) {
    available.reports_fsyncs = available.has_large_values = has_them;
    const std::vector<FaultRecord> steps = fitted_scenarios(available);
    for (const char* fault : {"power-loss", "large-values"})
      EXPECT_EQ(std::ranges::count(steps, fault, &FaultRecord::fault) > 0, has_them) << fault;
  }
}

TEST(FittedRounds, HitASystemWithoutALeaderAnywhere) {
  std::vector<FaultRecord> round = scenario_at("lone-leader", "lone-leader#1", {});
  rounds::AvailableFaults available = testing::all_faults();
  available.has_leader = false;
  rounds::fit_steps(round, available);
  EXPECT_EQ(round.front().target.find("leader"), std::string::npos) << round.front().target;
}

TEST(FittedSteps, LoseOnlyTheParametersAndFaultsThatTheMachinesLack) {
  const std::vector<FaultRecord> drawn{
      {.id = "pause#1", .fault = "pause", .parameters = {{"links", "true"}}},
      {.id = "clock#1", .fault = "clock", .kind = "jump"},
      {.id = "hold#1", .fault = "hold", .parameters = {{"drip", "2ms"}}}};
  rounds::AvailableFaults available = testing::all_faults();
  std::vector<FaultRecord> steps = drawn;
  rounds::fit_steps(steps, available);
  EXPECT_EQ(schedule_to_toml(steps), schedule_to_toml(drawn));
  available.unmet_needs = {Need::hold_links, Need::bend_clocks};
  available.dispensed = {{"clock", "no code"}};
  rounds::fit_steps(steps, available);
  ASSERT_EQ(steps.size(), 2U);
  EXPECT_TRUE(steps[0].parameters.empty());
  EXPECT_EQ(steps[1].parameters, drawn[2].parameters) << "it stays as it is, to be refused";
}

}  // namespace
}  // namespace clew
