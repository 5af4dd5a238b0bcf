#include <gtest/gtest.h>

#include "nemesis/executor/events.h"

namespace clew {
namespace {

Nanos no_time() { return {}; }
bool has_ended(Events& events) { return events.await(0, Events::Edge::until, {}, {}).has_value(); }

TEST(RoundEvents, AResponseInFlightEndsOnlyAFaultOutsideScenarios) {
  for (const std::string id : {"cut", "lone-leader#1/cut"}) {
    FaultRecord cut{.id = id, .until = {.event = "ack", .match = "any"}};
    Events events({cut}, no_time);
    events.told({.time = Nanos(4), .process = 1, .kind = Kind::invoke});
    cut.applied = Nanos(5);
    events.applied(cut);
    events.told({.time = Nanos(6), .process = 2, .kind = Kind::invoke});
    events.told({.time = Nanos(7), .process = 1, .kind = Kind::ok});
    EXPECT_EQ(has_ended(events), id == "cut");
    events.told({.time = Nanos(8), .process = 2, .kind = Kind::ok});
    EXPECT_TRUE(has_ended(events));
  }
}

TEST(RoundEvents, WithoutTermsANodeThatLeadsAgainIsANewLeader) {
  const FaultRecord cut{.id = "cut", .until = {.event = "leader", .match = "any"}};
  Events events({cut}, no_time);
  for (const char* node : {"n1", "n2"}) events.leader({.node = node});
  events.applied(cut);
  events.leader({.node = "n2"});
  EXPECT_FALSE(has_ended(events));
  events.leader({.node = "n1"});
  EXPECT_TRUE(has_ended(events));
  EXPECT_EQ(events.leader_now(), "n1");
}

}  // namespace
}  // namespace clew
