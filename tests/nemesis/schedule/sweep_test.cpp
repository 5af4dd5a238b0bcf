// The sweep, on a cluster that is only imagined.

#include "nemesis/rounds/sweep.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>

#include "harness/fault_effects.h"
#include "harness/fault_state/round_step.h"
#include "harness/regex.h"
#include "nemesis/executor/moment_watch.h"
#include "nemesis/rounds/random_schedule.h"
#include "nemesis/rounds/swarm.h"
#include "nemesis/rounds/timed_operations.h"
#include "nemesis/schedule/named_rounds.h"
#include "nemesis/schedule/plan.h"
#include "tests/nemesis/schedule/all_faults.h"

namespace clew::rounds {
namespace {

using Verdict = Played::Verdict;
using std::chrono::milliseconds;
constexpr Nanos one_election = std::chrono::seconds(1);

AvailableFaults only_kills() {
  AvailableFaults available{.nodes = {"n1", "n2", "n3"}};
  available.crashing = parse_nemesis("kill");
  available.faults = {available.crashing};
  return available;
}

class SweepOfImaginedCluster : public ::testing::Test {
 protected:
  std::vector<FaultRecord> draw(Sweep& sweep) {
    Draft draft{available_, one_election, rng_};
    sweep.draw(draft);
    return draft.steps;
  }

  // Each step is applied at n2, unless it waits for one of `absent_`.
  Played play(std::vector<FaultRecord> round) {
    const std::string name = round_of(round.front());
    Played outcome;
    for (FaultRecord& step : round) {
      if (absent_.contains(step.on.match)) continue;
      step.due = step.applied = step.healed = one_election;
      step.verified = true;
      step.hit = Value::object({{"nodes", Value::List{"n2"}}});
    }
    const auto log = [&](int time, const std::string& text) {
      outcome.moments.push_back({name, one_election + milliseconds(time), "n2", "log", text});
    };
    log(1, "heartbeat");
    if (!name.starts_with("sweep-calm")) {
      log(5, "replaying");
      log(5, "in the same burst");
      log(9, "ready");
      log(20, "by chance in " + name);
    }
    outcome.moments.push_back(
        {.round = name, .time = 3 * one_election, .event = Moment::recovered});
    outcome.steps = std::move(round);
    return outcome;
  }

  static std::uint64_t played_cells(const Sweep& sweep) {
    std::uint64_t played = 0;
    for (const SweptFault& tier : sweep.grid().tiers) played += tier.played;
    return played;
  }

  // Of a restart, which has three steps of its own.
  static bool is_cell(const Round& round) { return round.size() > 3; }

  // The strikes, until no cell is left.
  std::multiset<std::string> play_all(Sweep& sweep) {
    std::multiset<std::string> strikes;
    for (auto round = draw(sweep); !round.empty(); round = draw(sweep)) {
      sweep.learn(round, play(round));
      const FaultRecord& last = round.back();
      if (is_cell(round))
        strikes.insert(last.on.event + " " + (last.on.names_fault() ? "" : last.on.match) + " " +
                       last.target.substr(0, 4));
    }
    return strikes;
  }

  AvailableFaults available_ = only_kills();
  std::set<std::string> absent_{};
  Rng rng_{1};
};

TEST_F(SweepOfImaginedCluster, ARunOfAnotherSizeGetsOnlyTheOperationsThatItCanHave) {
  Sweep sweep(testing::all_faults());
  available_ = only_kills();
  available_.nodes = {"n1"};
  std::set<std::string> operations;
  for (int i = 0; i < 200; ++i) {
    const std::vector<FaultRecord> round = draw(sweep);
    if (round.empty()) break;
    operations.insert(step_of(round.front()).scenario);
    sweep.learn(round, play(round));
  }
  EXPECT_EQ(operations, (std::set<std::string>{"sweep-calm", "sweep-restart"}));
}

TEST_F(SweepOfImaginedCluster, ItStrikesOnceAtEachMomentThatTheOperationAlwaysHas) {
  Sweep sweep(available_);
  EXPECT_EQ(play_all(sweep),
            (std::multiset<std::string>{
                "applied  hit:", "applied  all", "healed  hit:", "healed  all",
                "log replaying hit:", "log replaying all", "log ready hit:", "log ready all"}));
  const SweptOperation restart = sweep.grid().operations.at(0);
  EXPECT_EQ(restart.moments, 4U);
  EXPECT_EQ(restart.completed, 9U);
  EXPECT_EQ(restart.recoveries.at(0), 2 * one_election);
  EXPECT_EQ(restart.faults.at(0).played, restart.faults.at(0).cells);
}

TEST_F(SweepOfImaginedCluster, AnOperationThatKeepsEndingRunsGetsFewerCells) {
  available_ = clew::testing::all_faults();
  const auto cells_of_restarts = [&](double chance) {
    Sweep sweep(available_);
    for (std::uint64_t seed = 0; seed < 10; ++seed) {  // Later, only its cells are left in tier 1.
      const ScheduleSetting setting{
          .available = available_,
          .election = one_election,
          .length = 40 * one_election,
          .seed = seed,
          .sources = {&sweep},
          .chance_to_keep = [&](const auto& round) {
            return step_of(round.front()).scenario == "sweep-restart" ? chance : 1;
          }};
      for (const auto& round : named_rounds(draw_rounds(setting).steps))
        sweep.learn(round, play(round));
    }
    std::size_t played = 0;
    for (const SweptOperation& operation : sweep.grid().operations)
      for (const SweptFault& fault : operation.faults)
        played += operation.name == "restart" ? fault.played : 0;
    return played;
  };
  const std::size_t rare = cells_of_restarts(0.2);
  EXPECT_GT(rare, 0U);
  EXPECT_LT(2 * rare, cells_of_restarts(1));
}

TEST_F(SweepOfImaginedCluster, ACellThatWasPassedOverIsPlayedLater) {
  Sweep whole(available_), sweep(available_);
  auto round = draw(sweep);
  for (; !is_cell(round); round = draw(sweep)) sweep.learn(round, play(round));
  sweep.pass_over(round);
  EXPECT_EQ(play_all(sweep), play_all(whole));
}

TEST_F(SweepOfImaginedCluster, ShardsDivideTheCells) {
  Sweep whole(available_), first(available_, 0, 2), second(available_, 1, 2);
  std::multiset<std::string> both = play_all(first);
  EXPECT_FALSE(both.empty());
  EXPECT_LT(both.size(), 8U);
  both.merge(play_all(second));
  EXPECT_EQ(both, play_all(whole));
}

TEST_F(SweepOfImaginedCluster, ACellWhoseMomentDoesNotComeIsNotPlayed) {
  absent_ = {"ready"};
  Sweep sweep(available_);
  EXPECT_EQ(play_all(sweep).count("log ready all"), 2U) << "it is tried twice";
  const SweptFault kills = sweep.grid().operations.at(0).faults.at(0);
  EXPECT_EQ(kills.played, 6U);
  EXPECT_EQ(kills.missed, 2U);
}

TEST_F(SweepOfImaginedCluster, TheRoundBeforeASymptomFailsAndLaterOnesAreTriedAgain) {
  Sweep sweep(available_);
  std::vector<FaultRecord> round = draw(sweep);
  for (; !is_cell(round); round = draw(sweep)) sweep.learn(round, play(round));
  Played outcome = play(round);
  outcome.verdict = Verdict::failed;
  outcome.symptom = 2 * one_election;
  std::ranges::copy(draw(sweep), std::back_inserter(round));
  sweep.learn(round, outcome);
  const SweptFault kills = sweep.grid().operations.at(0).faults.at(0);
  EXPECT_EQ(kills.played, 1U);
  EXPECT_EQ(kills.failed, 1U);
  EXPECT_EQ(play_all(sweep).size(), 7U);
}

TEST_F(SweepOfImaginedCluster, EachRoundCanBePlayedAndPairsComeBeforeTheirRepeats) {
  available_ = testing::all_faults();
  Sweep sweep(available_);
  for (int i = 0; i < 600; ++i) {
    const std::vector<FaultRecord> round = draw(sweep);
    testing::expect_playable(round, available_);
    EXPECT_TRUE(round.front().looks_first);
    if (const std::string& after = round.back().on.after;
        round.back().on.event == trigger_event::log) {
      EXPECT_TRUE(has_flag(*std::ranges::find(round, after, &FaultRecord::id), "window"));
    }
    EXPECT_LE(std::ranges::count_if(
                  round, [](const auto& it) { return effects_of(it).changes_membership; }),
              1);
    sweep.learn(round, play(round));
  }
  for (const SweptOperation& operation : sweep.grid().operations)
    for (const SweptFault& it : operation.faults)
      if (it.fault == "kill" || it.fault == "hold") {
        EXPECT_GT(it.played, 0U) << operation.name << " " << it.fault;
      }
}

TEST_F(SweepOfImaginedCluster, ItStrikesBeforeItHasLearntAnythingAndGetsThroughItsFirstTierFirst) {
  available_ = testing::all_faults();
  Sweep sweep(available_);
  const auto play_rounds = [&](int count) {
    for (int i = 0; i < count; ++i) {
      const Round round = draw(sweep);
      sweep.learn(round, play(round));
    }
  };
  play_rounds(2);
  EXPECT_EQ(played_cells(sweep), 1U) << "the other round observes the calm cluster";
  play_rounds(500);
  const std::vector<SweptFault> tiers = sweep.grid().tiers;
  EXPECT_GT(tiers.at(0).cells, 100U);
  EXPECT_EQ(tiers.at(0).played, tiers.at(0).cells);
  for (const SweptFault& later : {tiers.at(1), tiers.at(2)}) {
    EXPECT_GT(later.played, 0U);
    EXPECT_LT(2 * later.played, later.cells);
  }
}

TEST(SweepStrikes, TheFirstTierHasAHangingFsyncAndElectionsWithAndWithoutRetries) {
  AvailableFaults available = testing::all_faults();
  available.faults.push_back(parse_nemesis("disk:hanging-fsync,disk:full"));
  std::set<std::string> first;
  for (const Strike& it : strikes_of(available))
    if (it.tier == 0) first.insert(it.fault.fault + it.fault.kind + (it.is_once ? " once" : ""));
  EXPECT_EQ(first,
            (std::set<std::string>{"diskhanging-fsync", "elect", "elect once", "hold", "kill"}));
}

TEST_F(SweepOfImaginedCluster, AnIdleCellStopsReadsTooUntilItsStrikeIsOver) {
  available_ = testing::all_faults();
  Draft draft{available_, one_election, rng_, "sweep", 1};
  const OperationSteps steps = add_operation(draft, routine_operations(available_).at(1), true);
  const std::string strike = add_strike(draft, steps, {"log", "ready"}, {{.fault = "kill"}, "all"});
  const auto pause = std::ranges::find(draft.steps, "client-pause", &FaultRecord::fault);
  ASSERT_NE(pause, draft.steps.end());
  EXPECT_EQ(pause->until, (Trigger{.event = "healed", .match = strike}));
}

TEST_F(SweepOfImaginedCluster, EachStepOfTheFilesThatAnyRoundShowsGetsACrashInThatRound) {
  available_.keeps_writes = true;
  FileSteps steps(available_, 0, 1);
  const Round other{{.id = "swarm#7/cut",
                     .fault = "partition",
                     .target = "leader",
                     .planned_heal = one_election}};
  Played played = play(other);
  for (const char* after : {"", "rename new"})
    played.moments.push_back({"swarm#7", one_election, "n2", "file", "unlink old", after});
  steps.learn(other, played);

  std::multiset<std::string> awaited;
  while (true) {
    Draft draft{available_, one_election, rng_};
    steps.draw(draft);
    if (draft.steps.empty()) break;
    testing::expect_playable(draft.steps, available_);
    EXPECT_EQ(draft.steps.at(1).id, draft.round() + "/cut");
    EXPECT_EQ(draft.steps.back().fault, "kill");
    for (const FaultRecord& step : draft.steps)
      if (step.on.event == trigger_event::file) awaited.insert(step.on.match);
    steps.learn(draft.steps, play(draft.steps));
  }
  EXPECT_EQ(awaited, (std::multiset<std::string>{"rename new", "unlink old", "unlink old"}));
  EXPECT_EQ(steps.results().faults.at(0).played, 2U);
}

// A follower that is away while nobody writes has nothing to catch up on.
TEST_F(SweepOfImaginedCluster, TheWritesPauseOnlyAfterWhatLeadsUpToAnOperation) {
  available_ = testing::all_faults();
  const std::vector<Operation> all = routine_operations(available_);
  Draft draft{available_, one_election, rng_, "sweep", 1};
  add_operation(draft, *std::ranges::find(all, "catch-up", &Operation::name), true);
  const auto away = std::ranges::find(draft.steps, "partition", &FaultRecord::fault);
  const auto pause = std::ranges::find(draft.steps, "write-pause", &FaultRecord::fault);
  EXPECT_EQ(away->on.match, draft.steps.front().id);
  EXPECT_EQ(pause->on.match, away->id);
  EXPECT_GE(pause->on.delay, one_election);
}

TEST(SweepMoments, AScratchFileHasNoneAndThoseOfABurstAreOnlyForCrashes) {
  std::vector<SweepMoment> seen;
  for (const char* it : {"create probe", "write probe", "unlink probe", "create vote.tmp",
                         "fsync vote.tmp", "rename vote.tmp"})
    seen.push_back({"file", it, true, milliseconds(3), {"n2"}});
  const std::vector<SweepMoment> moments = distinct_moments(seen, {});
  ASSERT_EQ(moments.size(), 3U);
  const Operation restart = routine_operations(only_kills()).front();
  const Strike kill{{.fault = "kill"}, "subject"}, hold{{.fault = "hold"}, "subject"};
  EXPECT_TRUE(fits(hold, restart, moments.front()));
  EXPECT_FALSE(fits(hold, restart, moments.back()));
  EXPECT_TRUE(fits(kill, restart, moments.back()));
}

TEST_F(SweepOfImaginedCluster, AJoinThatIsLateSpoilsNoOtherTimes) {
  available_ = clew::testing::all_faults();
  TimedOperations timed(available_);
  std::vector<OperationTimes> times;
  for (std::uint64_t run = 0; run < 20; ++run) {
    const Round drawn =
        draw_rounds({available_, one_election, 30 * one_election, run, {&timed}}).steps;
    Played played;
    for (const Round& round : named_rounds(drawn)) {
      Played its = play(round);
      for (FaultRecord& step : its.steps) {
        step.healing = step.healed;
        step.verified_healed = step.kind != "replace";
        played.steps.push_back(step);
      }
      played.moments.push_back(its.moments.back());
    }
    timed.learn(drawn, played);
    timed.add_times(times);
  }
  ASSERT_EQ(times.size(), 5U);
  for (const OperationTimes& it : times) {
    EXPECT_GE(it.tries, OperationTimes::enough_tries) << it.name;
    EXPECT_EQ(it.times.size(), it.name == "join" ? 0 : it.tries) << it.name;
  }
}

TEST(SwarmRounds, NoFaultOverlapsABareMajority) {
  AvailableFaults available = clew::testing::all_faults();
  available.checks_recovery = true;
  int majorities = 0;
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    Swarm swarm;
    for (const Round& round : named_rounds(
             draw_rounds({available, one_election, 20 * one_election, seed, {&swarm}}).steps)) {
      if (std::ranges::count(round, "quorum", &FaultRecord::fault) == 0) continue;
      ++majorities;
      EXPECT_EQ(round.size(), 2U) << "only its mark may come with it";
    }
  }
  EXPECT_GT(majorities, 0);
}

TEST(MomentTemplate, MatchesTheLinesThatDifferOnlyInNumbers) {
  const Regex line(
      template_of(R"({"ts":"2027-01-04T10:00:01Z","msg":"8e9e05c5 became leader (term 2) now"})"),
      "");
  EXPECT_TRUE(
      line.search(R"({"ts":"2027-02-05T11:10:21Z","msg":"91bc3c39 became leader (term 17) now"})"));
  EXPECT_FALSE(line.search(
      R"({"ts":"2027-02-05T11:10:21Z","msg":"91bc3c39 became follower (term 17) now"})"));
  EXPECT_EQ(template_of("12:00:01 7"), "");
}

TEST(RoundChooser, TurnsFollowTheWeights) {
  Chooser chooser(Chooser::in_proportion);
  const std::vector<Chooser::Offer> offers{{{{"a", 3}}}, {{{"b", 1}}}, {{{"c", 3}}, 3}};
  Rng rng(1);
  std::map<std::size_t, int> turns;
  for (int i = 0; i < 500; ++i) ++turns[chooser.choose(offers, rng)];
  EXPECT_NEAR(turns[0], 300, 25);
  EXPECT_NEAR(turns[1], turns[2], 25);
}

}  // namespace
}  // namespace clew::rounds
