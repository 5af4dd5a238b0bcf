#include <gtest/gtest.h>

#include "harness/run/load_controller.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

class LoadReliefTest : public ::testing::Test {
 protected:
  void heal_at_n1(const std::string& fault) {
    relief_.see({.fault = fault,
                 .applied = Nanos{0},
                 .healed = now_,
                 .hit = hit_nodes({{.id = 1, .name = "n1"}})});
  }

  // How many of 100 clients of `node` get a request within the next 100 ms.
  int requests_at(const std::string& node) {
    int count = 0;
    for (int i = 0; i < 100; ++i) {
      now_ += std::chrono::milliseconds(1);
      count +=
          std::holds_alternative<Op>(load_->next({.now = now_, .node = node, .rng = rng_})) ? 1 : 0;
    }
    return count;
  }

  const RunSpec spec_{.rate = 0};
  LoadController relief_{spec_, {}};
  Gen load_ = relief_.pace(repeat([](const Context& /*context*/) { return Op{.f = "read"}; }));
  Rng rng_{1};
  Nanos now_ = std::chrono::seconds(5);
};

TEST_F(LoadReliefTest, OthersSendFewRequestsUntilTheRestartedNodeServes) {
  relief_.see_saturation();
  heal_at_n1("kill");
  EXPECT_EQ(requests_at("n2"), 10);
  EXPECT_EQ(requests_at("n1"), 100);
  load_->update({.node = "n1"}, {.kind = Kind::fail});
  EXPECT_EQ(requests_at("n2"), 10);
  load_->update({.node = "n1"}, {.kind = Kind::ok});
  EXPECT_EQ(requests_at("n2"), 100);
}

TEST_F(LoadReliefTest, AFloodGetsTheMachine) {
  relief_.see_saturation();
  FaultRecord flood{.id = "flood#1", .fault = "flood", .applied = now_};
  relief_.see(flood);
  EXPECT_EQ(requests_at("n2"), 10);
  flood.healing = flood.healed = now_;
  relief_.see(flood);
  EXPECT_EQ(requests_at("n2"), 100);
}

TEST_F(LoadReliefTest, ANodeThatNeverServesDoesNotStarveTheLoad) {
  relief_.see_saturation();
  heal_at_n1("kill");
  now_ += std::chrono::seconds(2);
  EXPECT_EQ(requests_at("n2"), 100);
}

TEST_F(LoadReliefTest, OnlyRestartsOnASaturatedMachineCount) {
  heal_at_n1("kill");
  EXPECT_EQ(requests_at("n2"), 100);
  relief_.see_saturation();
  heal_at_n1("pause");
  EXPECT_EQ(requests_at("n2"), 100);
}

TEST_F(LoadReliefTest, ANewVoterAndARestartAfterADiskFaultCountToo) {
  relief_.see_saturation();
  relief_.see_start("n1", now_);
  EXPECT_EQ(requests_at("n2"), 10);
  now_ += std::chrono::seconds(2);
  relief_.see({.fault = "disk",
               .parameters = {{"restart", "true"}},
               .applied = now_,
               .healed = now_,
               .hit = hit_nodes({{.id = 1, .name = "n1"}})});
  EXPECT_EQ(requests_at("n2"), 10);
}

TEST_F(LoadReliefTest, ARecoveryGetsAModerateLoadForALimitedTime) {
  relief_.see_saturation();
  relief_.begin_recovery(now_);
  EXPECT_EQ(requests_at("n1"), 100);
  EXPECT_EQ(requests_at("n1"), 33);
  EXPECT_GT(relief_.end_recovery(), Nanos{0});
  EXPECT_EQ(requests_at("n1"), 100);
  relief_.begin_recovery(now_);
  now_ += std::chrono::seconds(2);
  EXPECT_EQ(requests_at("n1"), 100);
}

}  // namespace
}  // namespace clew
