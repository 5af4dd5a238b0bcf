#include "harness/run/open_stalls.h"

#include <gtest/gtest.h>

namespace clew {
namespace {

using std::chrono::seconds;

class OpenStallsTest : public ::testing::Test {
 protected:
  // A read and a write at each node in each second. Those at the nodes named in `failing` fail.
  void load(int until, std::string_view failing = "") {
    for (; now_ < seconds(until); now_ += seconds(1))
      for (const char* node : {"n1", "n2", "n3"})
        for (const char* f : {"read", "write"})
          stalls_.see({.time = now_,
                       .process = 0,
                       .kind = failing.find(node) == failing.npos ? Kind::ok : Kind::info,
                       .f = f,
                       .node = node});
  }

  Nanos now_{};
  OpenStalls stalls_{
      {{.name = "read", .shows = true}, {.name = "write", .changes = true}, {.name = "cas"}}};
};

TEST_F(OpenStallsTest, AFailingNodeIsAwaitedUntilItHasHadItsTime) {
  load(5);
  EXPECT_FALSE(stalls_.awaits_node(now_, now_));
  load(40, "n2");
  EXPECT_TRUE(stalls_.awaits_node(seconds(6), now_));
  EXPECT_EQ(stalls_.oldest(now_), seconds(5));
  load(45, "n2");
  EXPECT_FALSE(stalls_.awaits_node(seconds(6), now_));
  EXPECT_EQ(stalls_.take(true).at(0).kind, Incident::Kind::silence);
}

TEST_F(OpenStallsTest, AStallThatAFaultCutsShortIsReportedAndBeginsAnew) {
  load(5);
  load(20, "n2");
  stalls_.see({.fault = "kill", .applied = now_, .healed = now_}, now_);
  EXPECT_EQ(stalls_.take(false).at(0).kind, Incident::Kind::short_stall);
  load(50, "n2");
  EXPECT_TRUE(stalls_.awaits_node(now_, now_));
}

TEST_F(OpenStallsTest, AnOutageOfTheClusterIsOneStall) {
  load(5);
  load(20, "n1 n2 n3");
  load(22);
  const std::vector<Incident> ended = stalls_.take(true);
  ASSERT_EQ(ended.size(), 1U);
  EXPECT_TRUE(ended[0].text.starts_with("the cluster served no write for 16")) << ended[0].text;
}

TEST_F(OpenStallsTest, FollowersThatNeverServeHaveNone) {
  load(20, "n2 n3");
  EXPECT_FALSE(stalls_.awaits_node(now_, now_));
  EXPECT_TRUE(stalls_.take(true).empty());
}

}  // namespace
}  // namespace clew
