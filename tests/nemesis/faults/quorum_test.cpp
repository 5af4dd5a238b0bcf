// quorum, on the links of a lab.

#include <gtest/gtest.h>

#include <set>

#include "nemesis/schedule/plan.h"
#include "tests/nemesis/chatting_lab.h"

namespace clew {
namespace {

std::set<int> reached_by(int node, const Network& network) {
  std::set<int> ids;
  for (int other = 1; other <= 5; ++other)
    if (network.in_force().at(node, other).is_clear()) ids.insert(other);
  return ids;
}

TEST(Quorum, LeavesABareMajorityWithTheTarget) {
  CLEW_NEEDS_SANDBOX();
  on_stage([](Stage& stage) {
    for (std::uint64_t seed = 0; seed < 10; ++seed) {
      const bool elects = seed % 2 == 1;
      auto fault = make_fault({.fault = "quorum"});
      stage.inject(
          *fault, {.id = "quorum#1", .kind = elects ? "election" : "commit", .target = "n2"}, seed);
      EXPECT_TRUE(fault->verify(stage.arena).holds);
      const std::set<int> majority = reached_by(2, stage.network);
      EXPECT_EQ(majority.size(), 3U);
      EXPECT_NE(majority.contains(4), elects) << "n4 leads";
      stage.heal(*fault);
      EXPECT_EQ(reached_by(2, stage.network).size(), 5U);
      EXPECT_FALSE(fault->verify(stage.arena).holds);
    }
  });
}

TEST(Quorum, NeverCountsOnANodeThatIsNotRunning) {
  CLEW_NEEDS_SANDBOX();
  on_stage([](Stage& stage) {
    for (const char* name : {"n1", "n3"}) {
      stage.lab.signal(stage.lab.node(name), SIGKILL);
      ASSERT_TRUE(stage.lab.await(stage.lab.node(name), Life::gone,
                                  Clock::now() + std::chrono::seconds(30)));
    }
    auto fault = make_fault({.fault = "quorum"});
    stage.inject(*fault, {.id = "quorum#1", .kind = "commit", .target = "n2"});
    EXPECT_EQ(reached_by(2, stage.network), (std::set{2, 4, 5}));
    stage.heal(*fault);
    EXPECT_THROW(stage.inject(*fault, {.id = "quorum#2", .kind = "election", .target = "n2"}),
                 HarnessError);
  });
}

TEST(Quorum, ABridgeConnectsTheOldLeaderToOneOfTheMajority) {
  CLEW_NEEDS_SANDBOX();
  on_stage([](Stage& stage) {
    FaultRecord bridge{.fault = "quorum"};
    bridge.parameters = {{"bridge", "true"}};
    auto fault = make_fault(bridge);
    stage.inject(*fault, {.id = "quorum#1", .kind = "election", .target = "n2"});
    EXPECT_TRUE(fault->verify(stage.arena).holds);
    std::set<int> majority = reached_by(2, stage.network);
    EXPECT_EQ(majority.size(), 3U);
    EXPECT_EQ(
        std::erase_if(majority, [&](int id) { return reached_by(4, stage.network).contains(id); }),
        1U);
    stage.heal(*fault);
  });
}

}  // namespace
}  // namespace clew
