#include "nemesis/schedule/round_planner.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "harness/fault_effects.h"
#include "nemesis/schedule/optional_steps.h"
#include "nemesis/schedule/recovery_check.h"
#include "nemesis/schedule/scenarios.h"

namespace clew {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

class RoundPlannerTest : public testing::Test {
 protected:
  RoundPlanner planner(std::vector<std::string> scenarios, std::uint64_t seed, double scale = 1) {
    return RoundPlanner(
        {.scenarios = std::move(scenarios),
         .seed = seed,
         .nodes = 5,
         .time_scale = scale,
         .election = election_,
         .restart = restart_,
         .tears_writes = durable_,
         .restart_shortens_log = restart_shortens_log_,
         .times_reached = [this](const auto& name) { return 10 * reached_.count(name); },
         .is_observable = [this](const auto&) { return observable_; },
         .has_silent_node = [this] { return has_silent_node_; }});
  }

  // Plays a round in which every step succeeds, or only the first.
  static std::vector<FaultRecord> play(RoundPlanner& planner, bool succeeds = true) {
    std::vector<FaultRecord> round = planner.next(seconds(10), seconds(1000));
    for (FaultRecord& step : round)
      if (succeeds || step.on.event.empty()) step.due = step.applied = seconds(10);
    planner.learn(round);
    return round;
  }
  static std::string name_of(const std::vector<FaultRecord>& round) {
    return round.front().id.substr(0, round.front().id.find('#'));
  }

  Nanos election_{}, restart_{};
  std::set<std::string> reached_{};
  bool observable_ = true, durable_ = true, restart_shortens_log_ = false, has_silent_node_ = false;
};

TEST_F(RoundPlannerTest, ASoleCandidateGetsTheTimeThatARestartTakes) {
  restart_ = milliseconds(700);
  RoundPlanner rounds = planner({"switching-crash"}, 1);
  const std::vector<FaultRecord> round = play(rounds);
  const auto step = std::ranges::find(round, "quorum", &FaultRecord::fault);
  ASSERT_NE(step, round.end());
  EXPECT_EQ(parameter_of(*step, "responds-within"), "2800ms");
}

TEST_F(RoundPlannerTest, PlaysEveryScenarioAndEachRoundCanBeReplayedFromItsFile) {
  for (std::uint64_t seed = 0; seed < 3; ++seed) {
    RoundPlanner rounds = planner(scenario_names(), seed, 2.5);
    for (int i = 0; i < 80; ++i) {
      const std::string text = schedule_to_toml(play(rounds));
      EXPECT_EQ(schedule_to_toml(parse_schedule(text, "a round", {})), text);
    }
    EXPECT_EQ(rounds.unplayed(), std::vector<std::string>{});
  }
}

TEST_F(RoundPlannerTest, SomePowerLossesTearWritesIfTheSystemPromisesDurability) {
  const auto torn = [this] {
    RoundPlanner rounds = planner({"elected-crash"}, 1);
    int count = 0;
    for (int i = 0; i < 40; ++i)
      for (const FaultRecord& step : play(rounds))
        count += parameter_of(step, "kept").empty() ? 0 : 1;
    return count;
  };
  EXPECT_GT(torn(), 0);
  EXPECT_LT(torn(), 40);
  durable_ = false;
  EXPECT_EQ(torn(), 0);
}

TEST_F(RoundPlannerTest, AMissingSituationComesBeforeOneThatWasReached) {
  reached_ = {"log-truncated+crash+lead"};
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    RoundPlanner rounds = planner({"truncated-crash", "compaction-crash"}, seed);
    EXPECT_EQ(name_of(play(rounds)), "compaction-crash");
    EXPECT_EQ(name_of(play(rounds)), "compaction-crash") << "it missed its aim";
    const std::set<std::string> later{name_of(play(rounds)), name_of(play(rounds))};
    EXPECT_EQ(later.size(), 2U) << "three tries are enough";
  }
}

TEST_F(RoundPlannerTest, LongScenariosDoNotCrowdOutQuickOnes) {
  observable_ = false;
  for (std::uint64_t seed = 0; seed < 5; ++seed) {
    RoundPlanner rounds = planner(scenario_names(), seed);
    for (std::size_t i = 0; i < scenario_names().size() / 2; ++i) play(rounds);
    for (const char* name : {"lone-leader", "sleeping-leader", "late-answers"})
      EXPECT_EQ(std::ranges::count(rounds.unplayed(), name), 0) << name << ", seed " << seed;
  }
}

TEST_F(RoundPlannerTest, AScenarioThatOverlapsOthersWaitsForThem) {
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    RoundPlanner rounds = planner({"left-behind", "old-entries"}, seed);
    play(rounds);
    EXPECT_EQ(rounds.unplayed(), std::vector<std::string>{"left-behind"});
  }
}

TEST_F(RoundPlannerTest, ACostlyScenarioWaitsForTheOthers) {
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    RoundPlanner rounds = planner({"rotation-crash", "old-entries"}, seed);
    EXPECT_EQ(name_of(play(rounds)), "old-entries");
  }
}

TEST_F(RoundPlannerTest, AScenarioThatPlayedAllItsStepsIsRetriedOnlyAfterTheOthers) {
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    RoundPlanner rounds = planner({"elected-crash", "old-entries", "left-behind"}, seed);
    const std::string first = name_of(play(rounds));
    EXPECT_NE(name_of(play(rounds)), first);
    EXPECT_EQ(name_of(play(rounds)), "elected-crash") << "its situation is still missing";
  }
}

TEST_F(RoundPlannerTest, RivalCandidatesAreHeldForLongerThanAnElectionTakes) {
  for (const int election : {150, 450, 1800}) {
    election_ = milliseconds(election);
    RoundPlanner rounds = planner({"rival-candidates"}, 1, std::max(1.0, election / 600.0));
    EXPECT_GT(play(rounds).back().lasts, election_);
  }
}

TEST_F(RoundPlannerTest, ARaceIsTriedTwiceBeforeAnOverlappingScenario) {
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    RoundPlanner rounds = planner({"left-behind", "votes-forgotten"}, seed);
    for (const char* next : {"votes-forgotten", "votes-forgotten", "left-behind"})
      EXPECT_EQ(name_of(play(rounds)), next);
  }
}

TEST_F(RoundPlannerTest, AnIdleNodeThatStalledIsTriedOnceMoreAtOnce) {
  for (const int stall : {0, 2}) {
    RoundPlanner rounds = planner({"idle-follower", "old-entries"}, 1);
    int tries = 0;
    for (; tries < 5; ++tries) {
      std::vector<FaultRecord> round = rounds.next(seconds(10), seconds(1000));
      if (name_of(round) != "idle-follower") break;
      for (FaultRecord& step : round) {
        step.applied = step.planned_heal = seconds(10);
        step.healing = seconds(10 + stall);
      }
      rounds.learn(round);
    }
    EXPECT_EQ(tries, stall > 0 ? 2 : 1);
  }
}

TEST_F(RoundPlannerTest, ASlowSystemGetsEveryScenarioBeforeASecondTry) {
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    RoundPlanner rounds = planner({"installed-crash", "lone-leader"}, seed, 2);
    play(rounds, false);
    play(rounds, false);
    EXPECT_EQ(rounds.unplayed(), std::vector<std::string>{});
  }
}

TEST_F(RoundPlannerTest, ANodeStaysAwayLongerUntilItNeedsASnapshot) {
  RoundPlanner rounds = planner({"installed-crash"}, 1);
  const auto absence = [](const auto& round) { return round[0].planned_heal - round[0].planned; };
  const Nanos first = absence(play(rounds, false));
  EXPECT_EQ(rounds.never_completed(), std::vector<std::string>{"installed-crash"});
  EXPECT_EQ(absence(play(rounds)), 3 * first);
  EXPECT_EQ(absence(play(rounds)), 3 * first);
  EXPECT_EQ(rounds.never_completed(), std::vector<std::string>{});
}

TEST_F(RoundPlannerTest, ANodeStaysAwayUntilTheLeaderHasRestartedIfThatShortensItsLog) {
  restart_shortens_log_ = true;
  for (const std::string& name : scenario_names()) {
    if (!scenario_traits(name).needs_snapshot) continue;
    RoundPlanner rounds = planner({name}, 1);
    const std::vector<FaultRecord> round = play(rounds);
    const auto away = std::ranges::find(round, name + "#1/away", &FaultRecord::id);
    const auto election = std::ranges::find(round, away->until.match, &FaultRecord::id);
    ASSERT_NE(election, round.end()) << name;
    EXPECT_EQ(election->fault, "elect");
    EXPECT_EQ(std::prev(election)->fault, "kill");
    EXPECT_EQ(std::prev(election)->on.match, "snapshot-taken");
    const std::string text = schedule_to_toml(round);
    EXPECT_EQ(schedule_to_toml(parse_schedule(text, "a round", {})), text);
  }
}

TEST_F(RoundPlannerTest, ACrashComesAtAnyFsyncUpToTheCountInItsFile) {
  RoundPlanner rounds = planner({"recovering-crash"}, 1);
  std::set<int> counts;
  for (int i = 0; i < 60; ++i)
    for (const FaultRecord& step : play(rounds))
      if (step.id.ends_with("/second")) counts.insert(step.on.count);
  EXPECT_EQ(counts, (std::set{1, 2, 3, 4}));
}

TEST_F(RoundPlannerTest, ARepeatCutsOffOneMoreNodeOnlyIfAMajorityIsLeft) {
  const auto targets = [&](const char* scenario) {
    RoundPlanner rounds = planner({scenario}, 1);
    std::set<std::string> all;
    for (int i = 0; i < 30; ++i) all.insert(play(rounds).front().target);
    return all.size();
  };
  EXPECT_EQ(targets("idle-installed"), 2U);
  EXPECT_EQ(targets("pair-installed"), 1U);
}

TEST(ScenariosToPlay, AScenarioThatIsLeftOutReplacesNoOther) {
  const auto plays = [](const char* name, bool checks_recovery) {
    return std::ranges::count(scenarios_to_play(scenario_names(), checks_recovery), name) == 1;
  };
  EXPECT_TRUE(plays("added-crash", true));
  EXPECT_FALSE(plays("even-split", true));
  EXPECT_FALSE(plays("added-crash", false));
  EXPECT_TRUE(plays("even-split", false));
}

TEST_F(RoundPlannerTest, NoStepWaitsForWhatCannotBeObserved) {
  observable_ = false;
  RoundPlanner rounds = planner({"truncated-crash"}, 1);
  EXPECT_EQ(play(rounds).at(1).on.event, "healed");
}

TEST_F(RoundPlannerTest, OnlyATransferThatCanBeObservedIsInterrupted) {
  RoundPlanner rounds = planner({"installed-crash"}, 1);
  const std::size_t steps = play(rounds).size();
  observable_ = false;
  EXPECT_EQ(play(rounds).size(), steps - 1);
}

TEST_F(RoundPlannerTest, ARecoveryCheckFollowsARestartAndCanBeReplayed) {
  RoundPlanner restarts = planner({"two-leaders-die"}, 1), cuts = planner({"lone-leader"}, 1);
  EXPECT_TRUE(needs_recovery_check(play(restarts)));
  EXPECT_FALSE(needs_recovery_check(play(cuts)));
  const std::string text = schedule_to_toml(
      {recovery_check(3, false, seconds(10)), recovery_check(3, true, seconds(11))});
  EXPECT_EQ(schedule_to_toml(parse_schedule(text, "a check", {})), text);
}

TEST_F(RoundPlannerTest, ASlowSystemGetsLongerStepsAndFewerRounds) {
  RoundPlanner rounds = planner({"unanswered"}, 1, 4);
  EXPECT_TRUE(rounds.next(seconds(10), seconds(13)).empty());
  EXPECT_FALSE(planner({"full-disk"}, 1, 4).next(seconds(10), seconds(13)).empty());
  const FaultRecord restart = play(rounds).back();
  EXPECT_EQ(restart.on.delay, 4 * milliseconds(1150));
  EXPECT_EQ(restart.lasts, milliseconds(50));
}

TEST_F(RoundPlannerTest, TheFirstRoundsOfASlowSystemCoverAllAreas) {
  for (std::uint64_t seed = 0; seed < 10; ++seed) {
    RoundPlanner rounds = planner(scenario_names(), seed, 3);
    std::set<ScenarioProfile::Area> areas;
    for (int i = 0; i < 4; ++i)
      areas.insert(scenario_profile(name_of(rounds.next(seconds(5 * i), seconds(60)))).area);
    EXPECT_EQ(areas.size(), 4U) << seed;
  }
}

TEST(ScenarioProfile, FollowsFromTheSteps) {
  using Area = ScenarioProfile::Area;
  EXPECT_EQ(scenario_profile("lone-leader").area, Area::network);
  EXPECT_EQ(scenario_profile("idle-restart").area, Area::crashes);
  EXPECT_EQ(scenario_profile("switching-crash").area, Area::snapshots);
  EXPECT_EQ(scenario_profile("added-crash").area, Area::membership);
  EXPECT_LT(scenario_profile("recovering-crash").cost, scenario_profile("two-leaders-die").cost);
}

TEST_F(RoundPlannerTest, AScenarioThatWouldWaitForAStartingNodeComesLater) {
  RoundPlanner rounds = planner({"idle-follower", "lone-leader", "sleeping-leader"}, 1);
  has_silent_node_ = true;
  EXPECT_NE(name_of(play(rounds)), "idle-follower");
  has_silent_node_ = false;
  EXPECT_EQ(name_of(play(rounds)), "idle-follower");
}

TEST_F(RoundPlannerTest, TheEssentialScenariosComeBeforeMostOthers) {
  observable_ = false;
  for (std::uint64_t seed = 0; seed < 10; ++seed) {
    RoundPlanner rounds = planner(scenario_names(), seed);
    while (rounds.unplayed().size() > scenario_names().size() / 3) play(rounds);
    for (const std::string& name : rounds.unplayed())
      EXPECT_FALSE(scenario_traits(name).essential) << name << ", seed " << seed;
  }
}

TEST_F(RoundPlannerTest, EssentialScenariosLeadAndShortOnesMostlyFollow) {
  int short_first = 0;
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    RoundPlanner rounds = planner({"installing-crash", "full-disk", "power-fails"}, seed);
    EXPECT_EQ(name_of(play(rounds)), "power-fails");
    short_first += name_of(play(rounds)) == "full-disk" ? 1 : 0;
  }
  EXPECT_GT(short_first, 65);
  EXPECT_LT(short_first, 100);
}

TEST_F(RoundPlannerTest, TheRoundThatNeedsAnIdleLogComesFirst) {
  for (std::uint64_t seed = 0; seed < 5; ++seed) {
    RoundPlanner rounds = planner({"one-thread", "idle-follower", "lone-joiner"}, seed);
    EXPECT_EQ(name_of(play(rounds)), "idle-follower");
  }
}

TEST_F(RoundPlannerTest, ALeaderRestartsAfterItsMembershipChangeUnlessThatIsOmitted) {
  restart_shortens_log_ = true;
  RoundPlanner rounds = planner({"pair-installed"}, 1);
  std::vector<FaultRecord> round = play(rounds);
  const auto awaited = [&] {
    return std::ranges::find(round, "pair-installed#1/sender", &FaultRecord::id)->on.after;
  };
  EXPECT_EQ(awaited(), "pair-installed#1/missed");
  omit_steps(round, {"pair-installed/missed"});
  EXPECT_EQ(awaited(), "pair-installed#1/flood");
}

}  // namespace
}  // namespace clew
