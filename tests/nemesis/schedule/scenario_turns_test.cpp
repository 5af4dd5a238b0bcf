#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "harness/fault_effects.h"
#include "harness/util/text.h"
#include "nemesis/executor/round_player.h"
#include "nemesis/planner/ordinary_faults.h"
#include "nemesis/planner/upgrade_rounds.h"
#include "nemesis/rounds/generated_rounds.h"
#include "nemesis/rounds/tuning.h"
#include "nemesis/schedule/named_rounds.h"
#include "nemesis/schedule/optional_steps.h"
#include "nemesis/schedule/recovery_check.h"
#include "nemesis/schedule/scenarios.h"
#include "tests/nemesis/schedule/all_faults.h"

namespace clew {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

// With the random stream of its run.
class Planner {
 public:
  Planner(PlannerSetting setting, std::uint64_t seed)
      : planner_(std::move(setting)), rng_(Rng::stream(seed, "round planner")) {}

  rounds::Round next(Nanos start, Nanos end) {
    return testing::draw_at(planner_, start, end, rng_);
  }
  void learn(const rounds::Round& round) { planner_.learn(round, {round}); }
  std::vector<std::string> unplayed() const { return planner_.unplayed(); }
  std::vector<std::string> never_completed() const { return planner_.never_completed(); }

 private:
  rounds::GeneratedRounds planner_;
  Rng rng_;
};

class ScenariosOfATest : public ::testing::Test {
 protected:
  Planner planner(std::vector<std::string> scenarios, std::uint64_t seed, double scale = 1) {
    return Planner({.scenarios = std::move(scenarios),
                    .nodes = nodes_,
                    .time_scale = scale,
                    .election = election_,
                    .restart = restart_,
                    .tears_writes = durable_,
                    .restart_shortens_log = restart_shortens_log_,
                    .is_observable = [this](const auto&) { return observable_; },
                    .times_reached = [this](const auto& name) { return 10 * reached_.count(name); },
                    .has_silent_node = [this] { return has_silent_node_; }},
                   seed);
  }

  // Plays a round in which every step succeeds, or only the first.
  std::vector<FaultRecord> play(Planner& planner, bool succeeds = true) {
    std::vector<FaultRecord> round = planner.next(now_ += seconds(2), seconds(100'000));
    for (FaultRecord& step : round)
      if (succeeds || step.on.event.empty()) step.due = step.applied = seconds(10);
    planner.learn(round);
    return round;
  }
  static FaultRecord step_of_fault(const std::vector<FaultRecord>& round, const char* fault) {
    return *std::ranges::find(round, fault, &FaultRecord::fault);
  }
  static std::string name_of(const std::vector<FaultRecord>& round) {
    return round.front().id.substr(0, round.front().id.find('#'));
  }

  Nanos now_{}, election_{}, restart_{};
  std::size_t nodes_ = 5;
  std::set<std::string> reached_{};
  bool observable_ = true, durable_ = true, restart_shortens_log_ = false, has_silent_node_ = false;
};

TEST_F(ScenariosOfATest, ASoleCandidateGetsTheTimeThatARestartTakes) {
  restart_ = milliseconds(700);
  Planner rounds = planner({"switching-crash"}, 1);
  const std::vector<FaultRecord> round = play(rounds);
  const auto step = std::ranges::find(round, "quorum", &FaultRecord::fault);
  ASSERT_NE(step, round.end());
  EXPECT_EQ(parameter_of(*step, "responds-within"), "2800ms");
}

TEST_F(ScenariosOfATest, NoRoundWaitsForAnEventThatNeverComes) {
  Planner rounds = planner({"installed-crash", "sleeping-leader"}, 1);
  int waits = 0;
  for (int i = 0; i < 30; ++i) waits += name_of(play(rounds, false)) == "installed-crash" ? 1 : 0;
  EXPECT_EQ(waits, 3);
  reached_ = {"snapshot-installed", "snapshot-transfer"};
  EXPECT_EQ(name_of(play(rounds)), "installed-crash");
}

TEST_F(ScenariosOfATest, OtherSeedsReachEachScenarioOfASlowSystem) {
  election_ = seconds(2);
  restart_ = seconds(6);
  std::set<std::string> played;
  for (std::uint64_t seed = 0; seed < 200; ++seed) {
    Planner rounds = planner(scenario_names(), seed, 4);
    for (int at = 0; at < 50; at += 5) {
      const std::vector<FaultRecord> round = rounds.next(seconds(at), seconds(60));
      played.insert(name_of(round));
      rounds.learn(round);
    }
  }
  EXPECT_EQ(played.size(), scenario_names().size());
}

TEST_F(ScenariosOfATest, ASlowStartLengthensNoPause) {
  election_ = milliseconds(1200);
  restart_ = seconds(6);
  Planner rounds = planner({"sleeping-leader"}, 1, 6);
  const FaultRecord pause = step_of_fault(play(rounds), "pause");
  EXPECT_EQ(std::chrono::round<seconds>(pause.planned_heal - pause.planned),
            seconds(5));  // Not 14.
}

TEST_F(ScenariosOfATest, OfThreeNodesOnlyTheLeaderIsCutOffForAnElection) {
  nodes_ = 3;
  Planner rounds = planner({"longer-log"}, 1);
  EXPECT_EQ(step_of_fault(play(rounds), "partition").target, "leader<->others");
}

TEST_F(ScenariosOfATest, PlaysEveryScenarioAndEachRoundCanBeReplayedFromItsFile) {
  for (std::uint64_t seed = 0; seed < 3; ++seed) {
    Planner rounds = planner(scenario_names(), seed, 2.5);
    for (int i = 0; i < 140; ++i) {
      const std::string text = schedule_to_toml(play(rounds));
      EXPECT_EQ(schedule_to_toml(parse_schedule(text, "a round", {})), text);
    }
    EXPECT_EQ(rounds.unplayed(), std::vector<std::string>{});
  }
}

TEST_F(ScenariosOfATest, SomePowerLossesTearWritesIfTheSystemPromisesDurability) {
  const auto torn = [this] {
    Planner rounds = planner({"elected-crash"}, 1);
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

TEST_F(ScenariosOfATest, RivalCandidatesAreHeldForLongerThanAnElectionTakes) {
  for (const int election : {150, 450, 1800}) {
    election_ = milliseconds(election);
    Planner rounds = planner({"rival-candidates"}, 1, std::max(1.0, election / 600.0));
    EXPECT_GT(play(rounds).back().lasts, election_);
  }
}

TEST_F(ScenariosOfATest, AnIdleNodeThatStalledIsTriedOnceMoreAtOnce) {
  for (const int stall : {0, 2}) {
    Planner rounds = planner({"idle-follower", "old-entries"}, 1);
    int tries = 0;
    for (; tries < 5; ++tries) {
      std::vector<FaultRecord> round = rounds.next(now_ += seconds(2), seconds(1000));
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

TEST_F(ScenariosOfATest, ANodeStaysAwayLongerUntilItNeedsASnapshot) {
  Planner rounds = planner({"installed-crash"}, 1);
  const auto absence = [](const auto& round) { return round[0].planned_heal - round[0].planned; };
  const Nanos first = absence(play(rounds, false));
  EXPECT_EQ(rounds.never_completed(), std::vector<std::string>{"installed-crash"});
  EXPECT_EQ(absence(play(rounds)), 3 * first);
  EXPECT_EQ(absence(play(rounds)), 3 * first);
  EXPECT_EQ(rounds.never_completed(), std::vector<std::string>{});
}

TEST_F(ScenariosOfATest, ANodeStaysAwayUntilTheLeaderHasRestartedIfThatShortensItsLog) {
  restart_shortens_log_ = true;
  for (const std::string& name : scenario_names()) {
    if (!scenario_traits(name).needs_snapshot) continue;
    Planner rounds = planner({name}, 1);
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

TEST_F(ScenariosOfATest, ACrashComesAtAnyFsyncUpToTheCountInItsFile) {
  Planner rounds = planner({"recovering-crash"}, 1);
  std::set<int> counts;
  for (int i = 0; i < 60; ++i)
    for (const FaultRecord& step : play(rounds))
      if (step.id.ends_with("/second")) counts.insert(step.on.count);
  EXPECT_EQ(counts, (std::set{1, 2, 3, 4}));
}

TEST_F(ScenariosOfATest, ARepeatCutsOffOneMoreNodeOnlyIfAMajorityIsLeft) {
  const auto targets = [&](const char* scenario) {
    Planner rounds = planner({scenario}, 1);
    std::set<std::string> all;
    for (int i = 0; i < 30; ++i) all.insert(play(rounds).front().target);
    return all.size();
  };
  EXPECT_EQ(targets("idle-installed"), 2U);
  EXPECT_EQ(targets("pair-installed"), 1U);
}

TEST_F(ScenariosOfATest, SomeRoundsOfAScenarioForSlowLinksHaveThem) {
  const auto slow_rounds = [this](const char* name) {
    Planner rounds = planner({name}, 1);
    int count = 0;
    for (int i = 0; i < 40; ++i) count += play(rounds).front().id.ends_with("/slow") ? 1 : 0;
    return count;
  };
  EXPECT_NEAR(slow_rounds("lone-leader"), 20, 15);
  EXPECT_EQ(slow_rounds("elected-crash"), 0);
}

TEST(UpgradeRounds, AreSpreadOverTheTimeThatIsLeftAndNoneIsLost) {
  const FaultRecord upgrade{.id = "upgrade#1", .fault = "upgrade", .planned_heal = seconds(1)};
  UpgradeRounds upgrades({upgrade, {.fault = "kill"}, upgrade, upgrade}, seconds(60));
  Rng rng(1);
  const auto draw = [&](int at) { return testing::draw_at(upgrades, seconds(at), never, rng); };
  EXPECT_TRUE(draw(19).empty());
  rounds::Round round = draw(39);
  round.at(0).healed = seconds(40);
  upgrades.learn(round, {round});
  EXPECT_TRUE(draw(49).empty());
  EXPECT_EQ(draw(50).size(), 1U);
  EXPECT_TRUE(draw(51).empty());
  upgrades.hurry();
  EXPECT_EQ(draw(51).size(), 1U);
  EXPECT_TRUE(upgrades.is_done());
}

TEST(OrdinaryFaults, HaveEverySecondTurnOnlyWhileANamedFaultIsMissing) {
  const auto turns = [](bool are_named, bool take_effect) {
    OrdinaryFaults faults(draw_overlapping(parse_nemesis("cpu"), 1, seconds(600)),
                          {.scenarios = std::vector<std::string>(18)});
    const rounds::AvailableFaults available{.are_faults_named = are_named};
    Rng rng(1);
    int count = 0;
    for (int turn = 0; turn < 40; ++turn) {
      rounds::Draft draft{.available = available, .rng = rng};
      faults.draw(draft);
      count += draft.steps.empty() ? 0 : 1;
      for (FaultRecord& step : draft.steps) step.verified = take_effect;
      faults.learn(draft.steps, {draft.steps});
    }
    return count;
  };
  EXPECT_EQ(turns(true, false), 20);
  EXPECT_EQ(turns(true, true), 4);
  EXPECT_EQ(turns(false, false), 4);
}

TEST(GeneratedRoundsOfATest, AreOnlyThoseThatItNamesAndShareTheTimeWithItsScenarios) {
  rounds::AvailableFaults available = testing::all_faults();
  available.named_rounds = {"chain"};
  rounds::GeneratedRounds source({.scenarios = {"lone-leader"},
                                  .is_observable = [](const auto&) { return true; },
                                  .times_reached = [](const auto&) { return 0U; }});
  EXPECT_EQ(source.unplayed(available.named_rounds).size(), 2U);
  Rng rng(1);
  std::set<std::string> names;
  for (int turn = 0; turn < 30; ++turn) {
    rounds::Draft draft{.available = available, .election = seconds(1), .rng = rng};
    source.draw(draft);
    names.insert(draft.name);
    source.learn(draft.steps, {draft.steps});
  }
  EXPECT_EQ(names, (std::set<std::string>{"chain", "lone-leader"}));
  EXPECT_TRUE(source.unplayed(available.named_rounds).empty());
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

TEST_F(ScenariosOfATest, NoStepWaitsForWhatCannotBeObserved) {
  observable_ = false;
  Planner rounds = planner({"truncated-crash"}, 1);
  EXPECT_EQ(play(rounds).at(1).on.event, "healed");
}

TEST_F(ScenariosOfATest, OnlyATransferThatCanBeObservedIsInterrupted) {
  Planner rounds = planner({"installed-crash"}, 1);
  const std::size_t steps = play(rounds).size();
  observable_ = false;
  EXPECT_EQ(play(rounds).size(), steps - 1);
}

TEST_F(ScenariosOfATest, ARecoveryCheckFollowsARestartAndCanBeReplayed) {
  Planner restarts = planner({"two-leaders-die"}, 1), cuts = planner({"lone-leader"}, 1);
  EXPECT_TRUE(needs_recovery_check(play(restarts)));
  EXPECT_FALSE(needs_recovery_check(play(cuts)));
  const std::string text = schedule_to_toml(
      {recovery_check(3, false, seconds(10)), recovery_check(3, true, seconds(11))});
  EXPECT_EQ(schedule_to_toml(parse_schedule(text, "a check", {})), text);
}

TEST_F(ScenariosOfATest, ASlowSystemGetsLongerStepsAndFewerRounds) {
  Planner rounds = planner({"unanswered"}, 1, 4);
  EXPECT_TRUE(rounds.next(seconds(10), seconds(13)).empty());
  EXPECT_FALSE(planner({"full-disk"}, 1, 4).next(seconds(10), seconds(13)).empty());
  const FaultRecord restart = play(rounds).back();
  EXPECT_EQ(restart.on.delay, 4 * milliseconds(1150));
  EXPECT_EQ(restart.lasts, milliseconds(50));
}

TEST_F(ScenariosOfATest, AScenarioThatWouldWaitForAStartingNodeComesLater) {
  Planner rounds = planner({"idle-follower", "lone-leader", "sleeping-leader"}, 1);
  has_silent_node_ = true;
  EXPECT_NE(name_of(play(rounds)), "idle-follower");
  has_silent_node_ = false;
  EXPECT_EQ(name_of(play(rounds)), "idle-follower");
}

TEST_F(ScenariosOfATest, TheRoundThatNeedsAnIdleLogComesFirst) {
  for (std::uint64_t seed = 0; seed < 5; ++seed) {
    Planner rounds = planner({"one-thread", "idle-follower", "lone-joiner"}, seed);
    EXPECT_EQ(name_of(play(rounds)), "idle-follower");
  }
}

TEST_F(ScenariosOfATest, ALeaderRestartsAfterItsMembershipChangeUnlessThatIsOmitted) {
  restart_shortens_log_ = true;
  Planner rounds = planner({"pair-installed"}, 1);
  std::vector<FaultRecord> round = play(rounds);
  const auto awaited = [&] {
    return std::ranges::find(round, "pair-installed#1/sender", &FaultRecord::id)->on.after;
  };
  EXPECT_EQ(awaited(), "pair-installed#1/missed");
  omit_steps(round, {"pair-installed/missed"});
  EXPECT_EQ(awaited(), "pair-installed#1/flood");
}

TEST_F(ScenariosOfATest, AMissingSituationComesBeforeOneThatWasReached) {
  for (const auto& [reached, first] : {std::pair{"log-truncated+crash+lead", "elected-crash"},
                                       {"election+crash+lead", "truncated-crash"}}) {
    reached_ = {reached};
    int times = 0;
    for (std::uint64_t seed = 0; seed < 40; ++seed) {
      Planner rounds = planner({"truncated-crash", "elected-crash"}, seed);
      times += name_of(play(rounds)) == first ? 1 : 0;
    }
    EXPECT_GT(times, 30) << first;
  }
}

TEST_F(ScenariosOfATest, ARaceIsTriedAgainBeforeAScenarioWithoutARule) {
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    Planner race = planner({"all-restart", "votes-forgotten"}, seed),
            sure = planner({"all-restart", "power-fails"}, seed);
    for (const char* next : {"votes-forgotten", "votes-forgotten"})
      EXPECT_EQ(name_of(play(race)), next);
    for (const char* next : {"power-fails", "all-restart"}) EXPECT_EQ(name_of(play(sure)), next);
  }
}

TEST_F(ScenariosOfATest, AScenarioThatTurnsOutSlowGetsFewerRounds) {
  for (const std::string slow : {"late-entries", "late-messages"}) {
    Planner rounds = planner({"late-entries", "late-messages"}, 1);
    int times = 0;
    for (int i = 0; i < 100; ++i)
      if (name_of(play(rounds)) == slow) ++times, now_ += seconds(30);
    EXPECT_LT(times, 45) << slow;
    EXPECT_GT(times, 10) << slow;
  }
}

TEST_F(ScenariosOfATest, ASystemWithSlowElectionsGetsTheScenariosOnElectionSafety) {
  election_ = milliseconds(1500);
  restart_ = milliseconds(300);
  observable_ = false;
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    Planner rounds = planner(scenarios_to_play(scenario_names(), true), seed, 2.5);
    for (int i = 0; i < 10; ++i, now_ += seconds(3)) play(rounds);
    for (const char* name : {"contested-votes", "votes-forgotten"})
      EXPECT_EQ(std::ranges::count(rounds.unplayed(), name), 0) << name << ", seed " << seed;
  }
}

TEST(ProtocolRules, AreThoseThatTheGeneralScenariosTest) {
  std::set<std::string> tested, known{""};
  for (const std::string& name : scenario_names())
    if (!is_regression(name)) tested.insert(scenario_traits(name).tests);
  for (const rounds::tuning::ProtocolRule& rule : rounds::tuning::rules) known.emplace(rule.name);
  EXPECT_EQ(tested, known);
}

TEST(ScenarioParts, GiveAStepTheKeysThatItDoesNotSet) {
  const auto step = [](const std::string& part) {
    return parse_schedule("[[fault]]\nat = '1s'\nlasts = '7s'\ntarget = 'n2'\npart = " + part,
                          "text", {})
        .at(0);
  };
  EXPECT_EQ(step("'must-lead'").fault, "elect");
  EXPECT_EQ(step("'must-lead'").until.node, "n2");
  EXPECT_EQ(step("'must-lead'").planned_heal, seconds(8));
  EXPECT_THROW(step("'must-laed'"), UsageError);
}

TEST_F(ScenariosOfATest, AReplayFindsTheRoundsInTheirFile) {
  Planner rounds = planner(scenario_names(), 1);
  std::vector<std::string> played, found;
  for (int i = 1; i < 70; ++i) {
    played.push_back(schedule_to_toml(play(rounds)));
    for (const bool is_second : {false, true})
      played.push_back(schedule_to_toml({recovery_check(i, is_second, now_ += milliseconds(10))}));
  }
  for (const auto& round : split_into_rounds(parse_schedule(join(played, "\n"), "a run", {})))
    found.push_back(schedule_to_toml(round));
  EXPECT_EQ(found, played);
}

}  // namespace
}  // namespace clew
