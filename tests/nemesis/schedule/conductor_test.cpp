// What happens to faults, from their plan to their end.

#include <gtest/gtest.h>

#include <array>
#include <atomic>
#include <csignal>

#include "harness/error.h"
#include "tests/nemesis/schedule/conductor_stage.h"

namespace clew {
namespace {

TEST_F(ConductorPlays, AFaultFromItsPlanToItsEnd) {
  const auto playing = start({planned("quick", 1, 50, 150)});
  ASSERT_TRUE(await_healed(0));
  EXPECT_TRUE(conductor_->stop_and_heal().empty());
  const FaultRecord fault = record(0);
  EXPECT_GE(fault.applied, milliseconds(50));
  EXPECT_GE(fault.healed, milliseconds(150));
  EXPECT_LT(fault.applied, fault.healed);
  EXPECT_TRUE(fault.verified);
  EXPECT_EQ(fault.evidence, "broken");
  EXPECT_TRUE(fault.verified_healed);
  EXPECT_EQ(fault.heal_evidence, "whole");
  EXPECT_EQ(fault.error, "");
  const auto told = read_journal(folder_.path() / "schedule.jsonl");
  ASSERT_EQ(told.size(), 1U);
  EXPECT_EQ(told[0].healed, fault.healed);
  EXPECT_EQ(told[0].evidence, fault.evidence);
  EXPECT_EQ(told[0].heal_code, "all-back");
}

TEST_F(ConductorPlays, ThePlanIsWrittenBeforeAnythingIsDone) {
  const auto playing =
      start({planned("quick", 1, 60'000, 61'000), planned("slow", 1, 60'000, 61'000)});
  EXPECT_EQ(read_journal(folder_.path() / "schedule.jsonl").size(), 2U);
}

TEST_F(ConductorPlays, ClassesOverlap) {
  std::atomic<int> in_force = 0, most = 0;
  for (auto& [name, each] : behaviours()) {
    each.inject = [&](Arena&, Deadline) { most = std::max<int>(most, ++in_force); };
    each.heal = [&](Arena&) { --in_force; };
  }
  const auto playing = start({planned("quick", 1, 10, 200), planned("slow", 1, 50, 250)});
  ASSERT_TRUE(await_healed(0) && await_healed(1));
  EXPECT_EQ(most, 2);
  EXPECT_EQ(in_force, 0);
}

TEST_F(ConductorPlays, ASlowFaultDelaysNoOtherClass) {
  std::atomic<bool> released = false;
  behaviours()["slow"].inject = [&](Arena&, Deadline) {
    while (!released) std::this_thread::sleep_for(milliseconds(1));
  };
  const auto playing = start({planned("slow", 1, 10, 20'000), planned("quick", 1, 50, 100),
                              planned("quick", 2, 150, 200)});
  EXPECT_TRUE(await_healed(1) && await_healed(2));
  EXPECT_EQ(record(0).applied, never);
  released = true;
  EXPECT_TRUE(await([&] { return record(0).applied != never; }));
}

TEST_F(ConductorPlays, AFaultThatIsNotDoneYetStaysForSomeOvertime) {
  std::atomic<bool> done = false;
  for (auto& [name, each] : behaviours()) each.is_done = [&] { return done.load(); };
  behaviours()["quick"].overtime = seconds(600);
  behaviours()["slow"].overtime = milliseconds(50);
  const auto playing = start({planned("quick", 1, 10, 300), planned("slow", 1, 10, 300)});
  ASSERT_TRUE(await_healed(1)) << "no longer than that";
  EXPECT_GE(record(1).healed, milliseconds(350));
  EXPECT_EQ(record(0).healed, never);
  done = true;
  EXPECT_TRUE(await_healed(0));
}

TEST_F(ConductorPlays, AFaultThatComesTooLateIsLeftOutAndSaysSo) {
  behaviours()["slow"].heal = [this](Arena&) { clock_.sleep(milliseconds(300)); };
  std::atomic<int> injected = 0;
  behaviours()["slow"].inject = [&](Arena&, Deadline) { ++injected; };
  const auto playing = start(
      {planned("slow", 1, 10, 30), planned("slow", 2, 50, 150), planned("slow", 3, 500, 550)});
  ASSERT_TRUE(await_healed(2));
  EXPECT_EQ(injected, 2);
  EXPECT_EQ(record(1).applied, never);
  EXPECT_EQ(record(1).error, "left out: the one before it had taken too long");
}

TEST_F(ConductorPlays, AFaultThatCannotBeInjectedIsRecordedAndTheRunGoesOn) {
  std::atomic<int> injected = 0, healed = 0;
  behaviours()["quick"].inject = [&](Arena&, Deadline) {
    if (++injected == 1) throw HarnessError("no leader was known");
  };
  behaviours()["quick"].heal = [&](Arena&) { ++healed; };
  const auto playing = start({planned("quick", 1, 10, 50), planned("quick", 2, 100, 150)});
  ASSERT_TRUE(await_healed(1));
  EXPECT_EQ(record(0).error, "could not be applied: no leader was known");
  EXPECT_EQ(record(0).applied, never);
  EXPECT_EQ(record(0).hit, Value("half of it"));
  EXPECT_NE(record(0).healed, never) << "when what had got half way was undone";
  EXPECT_FALSE(record(0).verified);
  EXPECT_TRUE(record(1).verified);
  EXPECT_EQ(healed, 2) << "what got half way is healed too";
  const FaultRecord stored = read_journal(folder_.path() / "schedule.jsonl").at(0);
  EXPECT_EQ(stored.healing, record(0).healing) << "`clew check` must judge as the run did";
  EXPECT_EQ(stored.healed, record(0).healed);
}

TEST_F(ConductorPlays, ARoundEndsAsSoonAsTheStepThatOthersWaitForHasFailed) {
  behaviours()["quick"].inject = [](Arena&, Deadline) { throw HarnessError("no leader"); };
  const auto playing = start({});
  FaultRecord waiting = planned("slow", 1, 0, 0);
  waiting.on = {.event = "applied", .match = "quick#1"};
  waiting.lasts = seconds(1);
  const auto first = conductor_->play_round({planned("quick", 1, 0, 60'000), waiting}, {});
  EXPECT_EQ(first.at(0).error, "could not be applied: no leader");
  EXPECT_EQ(first.at(1).applied, never);

  FaultRecord next = planned("slow", 2, 0, 120'000);
  next.until = {.event = "applied", .match = "slow#2"};
  EXPECT_TRUE(conductor_->play_round({next}, {}).at(0).verified);
  EXPECT_EQ(conductor_->records().size(), 3U);
}

TEST_F(ConductorPlays, AStepIsHealedOnceTheOneThatWouldEndItHasFailed) {
  behaviours()["quick"].inject = [](Arena&, Deadline) { throw HarnessError("no leader"); };
  const auto playing = start({});
  FaultRecord lasting = planned("slow", 1, 0, 30'000);
  lasting.until = {.event = "healed", .match = "quick#1"};
  const auto round = conductor_->play_round({planned("quick", 1, 0, 30'000), lasting}, {});
  EXPECT_TRUE(round.at(1).verified);
  EXPECT_LT(round.at(1).healing, round.at(1).planned_heal);
}

TEST_F(ConductorPlays, InjectionHasHalfOfTheFaultsTime) {
  std::atomic<std::int64_t> patience = 0;
  behaviours()["quick"].inject = [&](Arena&, Deadline deadline) {
    patience = left(deadline).count();
  };
  const auto playing = start({planned("quick", 1, 10, 410)});
  ASSERT_TRUE(await([&] { return patience != 0; }));
  EXPECT_LE(Nanos(patience), milliseconds(200));
  EXPECT_GT(Nanos(patience), milliseconds(50));
}

TEST_F(ConductorPlays, EvidenceIsAskedForUntilItIsSeen) {
  std::atomic<int> asked = 0;
  behaviours()["quick"].verify = [&] {
    return Evidence{.holds = ++asked >= 5, .text = std::to_string(asked) + " frames"};
  };
  const auto playing = start({planned("quick", 1, 10, 400)});
  ASSERT_TRUE(await_healed(0));
  EXPECT_TRUE(record(0).verified);
  EXPECT_EQ(record(0).evidence, "6 frames") << "the last look, right before it was healed";
}

TEST_F(ConductorPlays, AFaultBeginsAndEndsWithWhatItWaitsFor) {
  FaultRecord waits = planned("quick", 1, 0, 0);
  waits.planned_heal = never;
  waits.on = {.event = "ack", .match = "write", .delay = milliseconds(30)};
  waits.until = {.event = "leader", .match = "any"};
  const auto playing = start({waits});
  const Op ack{.time = now(), .kind = Kind::ok, .f = "write", .key = "k7", .node = "n2"};
  conductor_->events().told(ack);
  ASSERT_TRUE(await([&] { return record(0).verified; }));
  EXPECT_GE(record(0).applied, ack.time + milliseconds(30));
  EXPECT_EQ(record(0).due, ack.time + milliseconds(30));
  EXPECT_EQ(record(0).cause, "write of k7 acknowledged by n2");
  EXPECT_EQ(record(0).healed, never);
  conductor_->events().leader({.node = "n3", .term = 9, .from = now()});
  ASSERT_TRUE(await_healed(0));
}

TEST_F(ConductorPlays, AFaultThatWaitsForAnEventLastsAsLongAsItSays) {
  FaultRecord waits = planned("quick", 1, 0, 0);
  waits.planned_heal = never;
  waits.lasts = milliseconds(100);
  waits.on = {.event = "applied", .match = "slow#1"};
  const auto playing = start({planned("slow", 1, 10, 500), waits});
  ASSERT_TRUE(await_healed(1));
  EXPECT_GE(record(1).applied, record(0).applied);
  EXPECT_GE(record(1).healed, record(0).applied + milliseconds(100));
  EXPECT_EQ(record(0).healed, never) << "nor did it wait for the other's end";
}

TEST_F(ConductorPlays, WhatWasWaitedForInVainIsTold) {
  FaultRecord waits = planned("quick", 1, 0, 0);
  waits.planned_heal = never;
  waits.on = {.event = "ack", .match = "write", .count = 100};
  const auto playing = start({waits});
  conductor_->stop_and_heal();
  EXPECT_EQ(record(0).error,
            "could not be applied: the event that it waited for did not occur: the 100th "
            "acknowledged write");
  EXPECT_EQ(record(0).applied, never);
}

TEST_F(ConductorPlays, AFaultIsGivenUpWhereItsEventDoesNotComeInTime) {
  FaultRecord waits = planned("quick", 1, 0, 0);
  waits.planned_heal = never;
  waits.on = {.event = "healed", .match = "slow#1"};
  waits.lasts = milliseconds(10);
  waits.latest = milliseconds(50);
  const auto playing = start({planned("slow", 1, 10, 300), waits});
  ASSERT_TRUE(await_healed(0));
  ASSERT_TRUE(await([&] { return !record(1).error.empty(); }));
  EXPECT_EQ(record(1).applied, never);
}

TEST_F(ConductorPlays, AFaultThatNeedsALeaderWaitsForOneAndLastsAsLongAsPlanned) {
  behaviours()["quick"].inject = [&](Arena&, Deadline deadline) {
    EXPECT_GT(left(deadline), seconds(1));
    clock_.sleep(milliseconds(200));  // Nobody leads yet.
  };
  FaultRecord aimed = planned("quick", 1, 10, 110);
  aimed.target = "leader";
  const auto playing = start({aimed});
  ASSERT_TRUE(await_healed(0));
  EXPECT_GE(record(0).healed - record(0).applied, milliseconds(100));
}

TEST_F(ConductorPlays, WhatCouldNotBeHealedInTimeIsHealedAtTheEnd) {
  std::atomic<bool> too_early = true;
  std::atomic<int> healed = 0;
  behaviours()["quick"].inject = [](Arena&, Deadline) { throw HarnessError("got half way"); };
  behaviours()["quick"].heal = [&](Arena&) {
    if (too_early) throw HarnessError("nobody leads");
    ++healed;
  };
  const auto playing = start({planned("quick", 1, 10, 50)});
  ASSERT_TRUE(await([&] { return record(0).error.find("nobody leads") != std::string::npos; }));
  too_early = false;
  conductor_->stop_and_heal();
  EXPECT_EQ(healed, 1);
}

TEST_F(ConductorPlays, FaultsOfOneClassMayOverlap) {
  const auto playing = start({planned("quick", 1, 10, 300), planned("quick", 2, 50, 200)});
  ASSERT_TRUE(await_healed(0));
  ASSERT_TRUE(await_healed(1));
  EXPECT_LT(record(1).applied, record(0).healed);
  EXPECT_LT(record(1).healed, record(0).healed);
}

TEST_F(ConductorPlays, AFaultWithoutEvidenceIsNotVerified) {
  behaviours()["quick"].verify = [] { return Evidence{.text = "0 frames"}; };
  behaviours()["quick"].verify_healed = [] { return Evidence{.text = "silence"}; };
  const auto playing = start({planned("quick", 1, 10, 100), planned("quick", 2, 200, 300)});
  ASSERT_TRUE(await_healed(0));
  EXPECT_LT(now(), seconds(3)) << "waited for evidence past the next fault's turn";
  EXPECT_FALSE(record(0).verified);
  EXPECT_EQ(record(0).evidence, "0 frames");
  EXPECT_FALSE(record(0).verified_healed);
  EXPECT_EQ(record(0).heal_evidence, "silence");
}

TEST_F(ConductorPlays, AHealThatTheNextFaultLeftNoTimeToShowIsLookedAtAgainAtTheEnd) {
  std::atomic<bool> frames_pass = false;
  behaviours()["quick"].verify_healed = [&] { return Evidence{.holds = frames_pass, .text = "1"}; };
  const auto playing = start({planned("quick", 1, 10, 300), planned("quick", 2, 300, 600)});
  ASSERT_TRUE(await_healed(0));
  EXPECT_FALSE(record(0).verified_healed);
  frames_pass = true;
  conductor_->stop_and_heal();
  EXPECT_TRUE(record(0).verified_healed);
  EXPECT_TRUE(read_journal(folder_.path() / "schedule.jsonl").at(0).verified_healed);
}

TEST_F(ConductorPlays, WhatWasSeenStaysSeenWhenAnotherFaultTakesOver) {
  std::atomic<bool> holds = true;
  behaviours()["quick"].verify = [&] {
    return holds ? Evidence{.holds = true, .text = "n2 is stopped"}
                 : Evidence{.text = "n2 is gone"};
  };
  const auto playing = start({planned("quick", 1, 10, 300)});
  ASSERT_TRUE(await([&] { return record(0).verified; }));
  holds = false;
  ASSERT_TRUE(await_healed(0));
  EXPECT_TRUE(record(0).verified);
  EXPECT_EQ(record(0).evidence, "n2 is stopped");
}

TEST_F(ConductorPlays, AFaultThatCannotTellIsHealedAllTheSame) {
  std::atomic<int> healed = 0;
  behaviours()["quick"].verify = []() -> Evidence { throw HarnessError("the switch is gone"); };
  behaviours()["quick"].verify_healed = behaviours()["quick"].verify;
  behaviours()["quick"].heal = [&](Arena&) { ++healed; };
  const auto playing = start({planned("quick", 1, 10, 400), planned("quick", 2, 800, 1600)});
  ASSERT_TRUE(await_healed(0));
  EXPECT_EQ(healed, 1);
  EXPECT_FALSE(record(0).verified);
  EXPECT_EQ(record(0).evidence, "cannot be determined: the switch is gone");
  EXPECT_FALSE(record(0).verified_healed);
}

TEST_F(ConductorPlays, HealingIsTriedAgainABoundedNumberOfTimes) {
  std::atomic<int> tries = 0;
  behaviours()["quick"].heal = [&](Arena&) {
    if (++tries < 3) throw HarnessError("busy");
  };
  behaviours()["slow"].heal = [](Arena&) { throw HarnessError("n1 does not start"); };
  const auto playing = start({planned("quick", 1, 10, 50), planned("slow", 1, 10, 50)});
  ASSERT_TRUE(await_healed(0));
  EXPECT_EQ(tries, 3);
  EXPECT_EQ(record(0).error, "");
  ASSERT_TRUE(await([&] { return !record(1).error.empty(); }));
  EXPECT_EQ(record(1).error, "could not be healed: n1 does not start");
  EXPECT_EQ(record(1).healed, never);
  EXPECT_TRUE(record(1).verified) << "it was in force nevertheless";
}

TEST_F(ConductorPlays, AHealThatAFreezeInterruptsIsNotRepeatedBeforeTheEnd) {
  std::atomic<int> tries = 0;
  behaviours()["quick"].heal = [&](Arena&) {
    if (++tries > 1) return;
    conductor_->freeze();
    throw HarnessError("no leader was known");
  };
  const auto playing = start({});
  conductor_->play_round({planned("quick", 1, 0, 300)}, {});
  EXPECT_EQ(tries, 1);
  conductor_->stop_and_heal();
  EXPECT_EQ(tries, 2);
}

TEST_F(ConductorPlays, WithoutAQuorumOnlyTheMembersAreNotHealed) {
  std::atomic<int> tries = 0;
  behaviours()["slow"].effects.changes_membership = true;
  behaviours()["slow"].heal = [&](Arena&) { ++tries; };
  const auto playing = start({planned("quick", 1, 10, 60'000), planned("slow", 1, 10, 60'000)});
  ASSERT_TRUE(await([&] { return record(0).verified && record(1).verified; }));
  conductor_->give_up_on_quorum();
  conductor_->freeze();
  conductor_->stop_and_heal();
  EXPECT_TRUE(record(0).verified_healed);
  EXPECT_EQ(tries, 0);
  EXPECT_EQ(record(1).error, "could not be healed: the cluster has lost its quorum");
}

TEST_F(ConductorPlays, AStopHealsWhatIsInForceAndLeavesOutTheRest) {
  std::atomic<int> in_force = 0;
  for (auto& [name, each] : behaviours()) {
    each.inject = [&](Arena&, Deadline) { ++in_force; };
    each.heal = [&](Arena&) { --in_force; };
  }
  const auto playing = start({planned("quick", 1, 10, 60'000), planned("slow", 1, 10, 60'000),
                              planned("quick", 2, 70'000, 80'000)});
  ASSERT_TRUE(await([&] { return in_force == 2; }));
  EXPECT_TRUE(conductor_->stop_and_heal().empty());
  EXPECT_LT(now(), seconds(5));
  EXPECT_EQ(in_force, 0);
  EXPECT_NE(record(0).healed, never);
  EXPECT_NE(record(1).healed, never);
  EXPECT_EQ(record(2).applied, never);
  EXPECT_EQ(record(2).error, "");
  EXPECT_TRUE(conductor_->stop_and_heal().empty()) << "again";
}

TEST_F(ConductorPlays, AStopHealsEvenWhatItsFaultCouldNot) {
  behaviours()["quick"].inject = [](Arena& arena, Deadline) {
    arena.cluster.signal(arena.cluster.node("n1"), SIGSTOP);
    arena.cluster.signal(arena.cluster.node("n2"), SIGKILL);
  };
  behaviours()["quick"].heal = [](Arena&) { throw HarnessError("cannot"); };
  const auto playing = start({planned("quick", 1, 10, 60)});
  ASSERT_TRUE(await([&] { return !record(0).error.empty(); }));
  EXPECT_EQ(conductor_->stop_and_heal(),
            std::vector<std::string>{"n2 was found dead: killed by SIGKILL"});
  for (const Node& node : cluster_.nodes())
    EXPECT_TRUE(cluster_.await(node, Life::running, Clock::now() + seconds(30))) << node.name;
}

TEST_F(ConductorPlays, AServerThatDiedByItselfIsToldAndStartedAgain) {
  const auto playing = start({planned("quick", 1, 10, 60)});
  ASSERT_TRUE(await_healed(0));
  cluster_.signal(cluster_.node("n3"), SIGABRT);
  ASSERT_TRUE(cluster_.await(cluster_.node("n3"), Life::gone, Clock::now() + seconds(30)));
  const auto problems = conductor_->stop_and_heal();
  ASSERT_EQ(problems.size(), 1U);
  EXPECT_EQ(problems[0].rfind("n3 was found dead: killed by SIGABRT", 0), 0U) << problems[0];
  EXPECT_EQ(cluster_.status(cluster_.node("n3")).life, Life::running);
}

TEST_F(ConductorPlays, AnUnknownFaultIsRefusedAtOnce) {
  FaultJournal journal(folder_.path() / "other.jsonl");
  EXPECT_THROW(Conductor(
                   arena_, {planned("nobody", 1, 1, 2)}, journal, [this] { return now(); }, 1,
                   [](const FaultRecord&) {}),
               UsageError);
}

TEST_F(ConductorPlays, TheSameDrawsWhateverHappenedBefore) {
  behaviours()["quick"].inject = [](Arena&, Deadline) {};
  const auto playing = start({planned("quick", 1, 10, 400), planned("quick", 2, 800, 1600)});
  ASSERT_TRUE(await_healed(1));
  EXPECT_EQ(record(0).hit, Value(drawn_by(Rng::stream(1, "fault quick#1"))));
  EXPECT_EQ(record(1).hit, Value(drawn_by(Rng::stream(1, "fault quick#2"))));
}

class ConductorTells : public ConductorPlays {
 protected:
  void observe(const FaultRecord& fault) override {
    const std::lock_guard lock(mutex_);
    told_.push_back(fault.healed != never    ? "healed"
                    : fault.verified         ? "verified"
                    : fault.applied != never ? "applied"
                                             : "failed");
    if (throws_) throw EnvironmentError("disk full");
  }
  std::mutex mutex_;
  std::vector<std::string> told_;
  bool throws_ = false;
};

TEST_F(ConductorTells, EachStepOnce) {
  const auto playing = start({planned("quick", 1, 10, 60)});
  ASSERT_TRUE(await_healed(0));
  conductor_->stop_and_heal();
  EXPECT_EQ(told_, (std::vector<std::string>{"applied", "verified", "healed"}));
}

TEST_F(ConductorTells, AnObserverThatThrowsKeepsNothingFromBeingHealed) {
  throws_ = true;
  std::atomic<int> healed = 0;
  behaviours()["quick"].heal = [&](Arena&) { ++healed; };
  const auto playing = start({planned("quick", 1, 10, 400), planned("quick", 2, 800, 1600)});
  ASSERT_TRUE(await_healed(1));
  EXPECT_EQ(healed, 2);
  const auto problems = conductor_->stop_and_heal();
  ASSERT_EQ(problems.size(), 6U);
  EXPECT_EQ(problems[0], "quick#1 applied: disk full");
}

}  // namespace
}  // namespace clew
