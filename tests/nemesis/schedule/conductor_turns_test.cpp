// Whose turn it is, and whom it hits.

#include <gtest/gtest.h>

#include <array>
#include <atomic>

#include "tests/nemesis/schedule/conductor_stage.h"

namespace clew {
namespace {

TEST_F(ConductorPlays, NoOtherFaultBeginsWhileOneHasMoreTime) {
  std::atomic<bool> done = false;
  std::atomic<int> asked = 0;
  behaviours()["slow"].overtime = seconds(600);
  behaviours()["slow"].is_done = [&] { return ++asked > 0 && done; };
  FaultRecord next = planned("quick", 1, 0, 0);
  next.planned_heal = never;
  next.lasts = seconds(60);
  next.on = {.event = "leader", .match = "any"};
  const auto playing = start({planned("slow", 1, 10, 1000), next});
  ASSERT_TRUE(await([&] { return asked > 1; }));
  conductor_->events().leader({.node = "n3", .term = 9, .from = now()});
  ASSERT_TRUE(await([&] { return !record(1).error.empty(); }));
  EXPECT_EQ(record(1).error, "left out: another one was not done yet");
  done = true;
  EXPECT_TRUE(await_healed(0));
}

TEST_F(ConductorPlays, WhatLastsUntilAFaultIsHealedSharesItsOvertime) {
  std::atomic<bool> done = false;
  behaviours()["slow"].overtime = seconds(600);
  behaviours()["slow"].is_done = [&] { return done.load(); };
  FaultRecord around = planned("quick", 1, 0, 2000);
  around.until = {.event = "healed", .match = "slow#1"};
  const auto playing = start({around, planned("slow", 1, 10, 1000)});
  ASSERT_TRUE(await([&] { return now() > milliseconds(2300); }));
  EXPECT_EQ(record(0).healing, never);
  conductor_->events().healed({.id = "slow#1", .healed = now()});
  EXPECT_TRUE(await_healed(0)) << "its event ends it, even during an overtime";
  done = true;
}

// Clients of which nothing is known but when a change succeeded.
struct Changes final : Asker {
  Op ask(const Node& /*node*/, Op op) override { return op; }
  int clients() const override { return 0; }
  std::string node_of(int /*client*/) const override { return {}; }
  void want_large_value(int /*client*/, bool /*wanted*/) override {}
  bool owes_large_value(int /*client*/) const override { return false; }
  void pause(int /*client*/, bool /*paused*/) override {}
  bool stands_still(int /*client*/) const override { return false; }
  Nanos last_change() const override { return last; }
  std::atomic<Nanos> last{Nanos{1}};
};

TEST_F(ConductorPlays, ARoundWaitsForTheClusterAndWhatFollowsComesAsMuchLater) {
  Changes changes;
  arena_.asker = &changes;
  FaultRecord first = planned("quick", 1, 10, 1000), second = planned("quick", 2, 1100, 2000);
  first.id = "a#1/it", second.id = "b#1/it";
  const auto playing =
      start({first, second, planned("slow", 1, 2100, 3000), planned("slow", 2, 60'000, 61'000)});
  ASSERT_TRUE(await_healed(0));
  ASSERT_TRUE(await([&] { return now() > milliseconds(1800); }));
  EXPECT_EQ(record(1).applied, never) << "no change has succeeded since";
  changes.last = now();
  ASSERT_TRUE(await([&] { return record(1).applied != never; }));
  ASSERT_TRUE(await([&] {
    changes.last = now();
    return record(2).applied != never;
  }));
  EXPECT_GE(record(2).applied, milliseconds(2700)) << "as much later as the round before it";
}

TEST_F(ConductorPlays, NoRoundCuresAClusterThatStandsStillWithAllHealed) {
  Changes changes;
  arena_.asker = &changes;
  FaultRecord first = planned("quick", 1, 10, 300), second = planned("quick", 2, 400, 1000);
  first.id = "a#1/it", second.id = "b#1/it";
  const auto playing = start({first, second, planned("slow", 1, 60'000, 61'000)});
  ASSERT_TRUE(await_healed(0));
  changes.last = record(0).healed + milliseconds(1);  // It was under way.
  ASSERT_TRUE(await([&] { return now() > seconds(6); }));
  EXPECT_EQ(record(1).applied, never);
  changes.last = now();
  EXPECT_TRUE(await_healed(1));
}

TEST_F(ConductorPlays, WhatANewLeaderSetsOffHitsThatOneBeforeOthersKnowOfIt) {
  FaultRecord waits = planned("quick", 1, 0, 0);
  waits.target = "leader";
  waits.planned_heal = never;
  waits.lasts = milliseconds(10);
  waits.on = {.event = "leader", .match = "any"};
  const auto playing = start({waits});
  conductor_->events().leader({.node = "n3", .term = 9, .from = now()});
  ASSERT_TRUE(await_healed(0));
  EXPECT_EQ(behaviours()["quick"].aimed_at, "n3");
}

TEST_F(ConductorPlays, AnEventSetsOffNoFaultOfARoundThatIsOver) {
  FaultRecord waits = planned("slow", 1, 0, 0), next = planned("quick", 1, 10, 60'000);
  waits.id = "a#1/it", next.id = "b#1/it";
  waits.planned_heal = never;
  waits.on = {.event = "leader", .match = "any"};
  const auto playing = start({waits, next});
  ASSERT_TRUE(await([&] { return record(1).applied != never; }));
  conductor_->events().leader({.node = "n3", .term = 9, .from = now()});
  ASSERT_TRUE(await([&] { return !record(0).error.empty(); }));
  EXPECT_EQ(record(0).applied, never);
}

}  // namespace
}  // namespace clew
