#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "harness/campaigns/minimize/search.h"
#include "harness/rng.h"
#include "nemesis/schedule/scenarios.h"
#include "nemesis/schedule/schedule_file.h"

namespace clew {
namespace {

using std::chrono::seconds;

// Every scenario once, two seconds apart, up to `symptom`.
Experiment all_scenarios(Nanos symptom = never) {
  std::vector<FaultRecord> planned;
  Nanos start{};
  for (const std::string& name : scenario_names())
    for (const FaultRecord& step : scenario_at(name, name + "#1", start += seconds(2)))
      planned.push_back(step);
  std::vector<FaultRecord> played = planned;
  for (FaultRecord& step : played) {
    step.applied = step.planned;
    step.healed = step.planned + seconds(1);
  }
  return {episodes_of(planned, played, symptom), seconds(2), seconds(2), 40, 5};
}

std::set<std::string> ids_of(const Experiment& experiment) {
  std::set<std::string> ids;
  for (const FaultRecord& fault : experiment.schedule()) ids.insert(fault.id);
  return ids;
}

// A bug that needs these faults, 10 clients and 3 nodes, and then shows by chance.
struct SimulatedBug {
  std::set<std::string> needed{};
  double chance = 1;
  int budget = 2000;  // In runs.
  Rng rng{1};

  std::optional<Minimized> minimized() {
    const auto run = [this](const Experiment& it) {
      if (budget-- <= 0) return Trial::stopped;
      const std::set<std::string> ids = ids_of(it);
      const bool possible = std::includes(ids.begin(), ids.end(), needed.begin(), needed.end()) &&
                            it.clients >= 10 && it.nodes >= 3;
      return possible && rng.chance(chance) ? Trial::failed : Trial::passed;
    };
    return minimize(all_scenarios(),
                    {run, [](const Experiment&) { return false; }, [](const Minimized&) {}});
  }
};

TEST(Minimize, KeepsWhatTheBugNeedsAndWhatThatWaitsFor) {
  const auto found = SimulatedBug{{"elected-crash#1/crash", "sleeping-pair#1/cut"}}.minimized();
  ASSERT_TRUE(found);
  EXPECT_TRUE(ids_of(found->experiment).contains("elected-crash#1/old"))
      << "the crash waits for it";
  EXPECT_FALSE(ids_of(found->experiment).contains("elected-crash#1/lead"));
  EXPECT_EQ(found->experiment.episodes.size(), 2U);
  EXPECT_EQ(found->experiment.clients, 10);
  EXPECT_TRUE(found->measured);
  EXPECT_EQ(found->rate.hits, found->rate.tries);
}

TEST(Minimize, ANoisyBugMostlyGetsSmallToo) {
  int small = 0;
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    const auto found =
        SimulatedBug{.needed = {"left-behind#1/leader"}, .chance = 0.7, .rng = Rng(seed)}
            .minimized();
    ASSERT_TRUE(found);
    EXPECT_TRUE(ids_of(found->experiment).contains("left-behind#1/leader"));
    small += found->experiment.fault_count() <= 6 ? 1 : 0;
  }
  EXPECT_GE(small, 17);
}

TEST(Minimize, SaysWhenNoFaultIsNeededOrNothingFails) {
  EXPECT_EQ(
      SimulatedBug{}.minimized().value_or(Minimized{all_scenarios()}).experiment.fault_count(), 0U);
  EXPECT_FALSE(SimulatedBug{.chance = 0}.minimized());
}

TEST(Minimize, AtTheEndOfTheBudgetItGivesTheBestSoFar) {
  const auto found = SimulatedBug{.needed = {"left-behind#1/leader"}, .budget = 14}.minimized();
  ASSERT_TRUE(found);
  EXPECT_FALSE(found->measured);
  EXPECT_TRUE(ids_of(found->experiment).contains("left-behind#1/leader"));
}

TEST(Minimize, LeavesOutWhatCameAfterTheSymptom) {
  EXPECT_EQ(all_scenarios(seconds(7)).episodes.size(), 3U);
}

TEST(Minimize, EveryScheduleThatItTriesCanBeRead) {
  const Experiment whole = all_scenarios();
  for (const Episode& episode : whole.episodes)
    for (const FaultRecord& fault : episode.faults) {
      const Experiment smaller =
          without_fault({.episodes = {episode}, .lead_in = seconds(1)}, fault.id);
      if (smaller.episodes.empty()) continue;
      EXPECT_EQ(parse_schedule(schedule_to_toml(smaller.schedule()), fault.id, {}).size(),
                smaller.fault_count());
    }
}

TEST(Minimize, TriesASuspectFirstWithoutItsScenario) {
  const FaultRecord crash{.id = "round#1/crash",
                          .fault = "power-loss",
                          .target = "hit:round#1/away",
                          .on = {.event = "healed", .match = "round#1/away"},
                          .applied = seconds(20),
                          .healed = seconds(21),
                          .hit = Value::object({{"nodes", Value::List{"n2", "n3"}}})};
  const auto run = [](const Experiment& it) {
    EXPECT_LE(it.fault_count(), 1U);
    return it.fault_count() == 1 ? Trial::failed : Trial::passed;
  };
  const auto found = minimize(
      all_scenarios(), {run, [](const Experiment&) { return false; }, [](const Minimized&) {}},
      {detached_episode({crash}, {&crash})});
  ASSERT_TRUE(found);
  const auto faults = parse_schedule(schedule_to_toml(found->experiment.schedule()), "", {});
  EXPECT_EQ(faults.at(0).target, "n2+n3");
  EXPECT_EQ(faults.at(0).planned_heal - faults.at(0).planned, seconds(1));
}

TEST(Minimize, AMeasurementThatIsCutShortStillCounts) {
  int runs = 0;
  const auto run = [&](const Experiment&) {
    return ++runs == 1 ? Trial::failed : runs <= 3 ? Trial::passed : Trial::stopped;
  };
  const auto found = minimize(
      all_scenarios(), {run, [](const Experiment&) { return true; }, [](const Minimized&) {}});
  ASSERT_TRUE(found);
  EXPECT_EQ(found->rate.tries, 3U);
}

}  // namespace
}  // namespace clew
