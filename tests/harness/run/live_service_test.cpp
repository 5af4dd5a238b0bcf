#include "harness/run/live_service.h"

#include <gtest/gtest.h>

namespace clew {
namespace {

using std::chrono::seconds;

class LiveServiceTest : public ::testing::Test {
 protected:
  using Names = std::vector<std::string>;

  void serve(const char* node, const Names& functions, Kind kind = Kind::ok) {
    for (const std::string& f : functions)
      for (const Kind each : {Kind::invoke, kind})
        service_.see(Op{.time = now_, .process = 0, .kind = each, .f = f, .node = node});
  }

  // A read and a write at each node in each second. Those at the nodes named in `failing` fail.
  void load(int until, std::string_view failing = "") {
    for (; now_ < seconds(until); now_ += seconds(1))
      for (const char* node : {"n1", "n2", "n3"})
        serve(node, {"read", "write"}, failing.find(node) == failing.npos ? Kind::ok : Kind::info);
  }

  void restart_n2() {
    service_.see({.id = "kill#1",
                  .fault = "kill",
                  .applied = now_,
                  .healing = now_,
                  .healed = now_,
                  .hit = Value::object({{"nodes", Value::List{"n2"}}})});
  }

  const Names all_{"n1", "n2", "n3"};
  Nanos now_ = seconds(1);
  LiveService service_{all_,
                       {{.name = "read", .shows = true},
                        {.name = "write", .changes = true},
                        {.name = "cas"},
                        {.name = "watch"}},
                       seconds(6)};
};

TEST_F(LiveServiceTest, AFailingNodeIsAwaitedUntilItHasHadItsTime) {
  service_.add(Roster{all_, all_});
  load(5);
  EXPECT_FALSE(service_.awaits_service(now_, now_));
  load(40, "n2");
  EXPECT_TRUE(service_.awaits_service(seconds(6), now_));
  EXPECT_EQ(service_.oldest_stall(now_), seconds(5));
  load(45, "n2");
  EXPECT_FALSE(service_.awaits_service(seconds(6), now_));
  EXPECT_EQ(service_.take_incidents(true).at(0).kind, Incident::Kind::silence);
}

TEST_F(LiveServiceTest, AWitnessExcusesOnlyItself) {
  service_.add(Roster{{"n1", "n3"}, {"n1", "n3"}, 1});
  load(5, "n2");
  EXPECT_FALSE(service_.awaits_service(now_, now_));
  load(10, "n2 n3");
  EXPECT_TRUE(service_.awaits_service(now_, now_));
}

TEST_F(LiveServiceTest, ASlowStartIsWaitedFor) {
  service_.add(Roster{.readers = all_, .writers = all_, .start_time = seconds(90)});
  load(5);
  restart_n2();
  load(100, "n2");
  EXPECT_TRUE(service_.awaits_service(now_, now_));
  load(120, "n2");
  EXPECT_FALSE(service_.awaits_service(now_, now_));
}

TEST_F(LiveServiceTest, AStallThatAFaultCutsShortIsReportedAndBeginsAnew) {
  service_.add(Roster{all_, all_});
  load(5);
  load(20, "n2");
  restart_n2();
  load(50, "n2");
  EXPECT_TRUE(service_.awaits_service(now_, now_));
  EXPECT_EQ(service_.take_incidents(true).at(0).kind, Incident::Kind::short_stall);
}

TEST_F(LiveServiceTest, AnOutageOfTheClusterIsOneStall) {
  service_.add(Roster{all_, all_});
  load(5);
  load(20, "n1 n2 n3");
  load(22);
  const std::vector<Incident> ended = service_.take_incidents(true);
  ASSERT_EQ(ended.size(), 1U);
  EXPECT_TRUE(ended[0].text.starts_with("the cluster served no write for 16")) << ended[0].text;
}

TEST_F(LiveServiceTest, TimeInWhichNothingWasSentIsNoStall) {
  service_.add(Roster{all_, all_});
  load(5);
  for (const int failures_after : {0, 1}) {
    serve("n1", {"write", "write"}, Kind::fail);
    now_ += seconds(70);
    serve("n1", Names(static_cast<std::size_t>(failures_after), "write"), Kind::fail);
    serve("n1", {"write"});
  }
  EXPECT_TRUE(service_.take_incidents(true).empty());
}

TEST_F(LiveServiceTest, AnOutageWithTooFewTriesForAFindingIsAnIncident) {
  service_.add(Roster{all_, all_});
  load(5);
  service_.see({.id = "kill#1",
                .fault = "kill",
                .applied = now_,
                .hit = Value::object({{"nodes", Value::List{"n2"}}})});
  for (; now_ < seconds(70); now_ += seconds(4)) serve("n1", {"write"}, Kind::fail);
  EXPECT_TRUE(service_.had_outage_between(seconds(5), now_));
  serve("n1", {"write"});
  EXPECT_EQ(service_.take_incidents(true).at(0).kind, Incident::Kind::silence);
}

TEST_F(LiveServiceTest, FollowersThatNeverServeHaveNoStall) {
  service_.add(Roster{{"n1"}, {"n1"}});
  load(20, "n2 n3");
  EXPECT_FALSE(service_.awaits_service(now_, now_));
  EXPECT_TRUE(service_.take_incidents(true).empty());
}

TEST_F(LiveServiceTest, ANodeIsSilentUntilItHasServedAReadAndAWrite) {
  service_.add(Roster{all_, all_});
  load(5);
  restart_n2();
  load(6, "n2");
  serve("n2", {"watch"});
  EXPECT_TRUE(service_.is_starting("n2", now_));
  EXPECT_FALSE(service_.is_starting("n2", seconds(12))) << "a start is no excuse for ever";
  EXPECT_FALSE(service_.all_read_since(seconds(5)));
  serve("n2", {"read"});
  EXPECT_TRUE(service_.all_read_since(seconds(5)));
  EXPECT_FALSE(service_.is_starting("n2", now_));
  EXPECT_EQ(service_.silent_since(seconds(5)), Names{"n2"});
  serve("n2", {"write"});
  EXPECT_EQ(service_.silent_since(seconds(5)), Names{});
}

TEST_F(LiveServiceTest, NobodyOwesWhatTheLoadLeavesOut) {
  service_.add(Roster{all_, all_});
  serve("n3", {"read"}, Kind::info);
  for (; now_ < seconds(20); now_ += seconds(1))
    for (const char* node : {"n1", "n2", "n3"}) serve(node, {"write"});
  EXPECT_EQ(service_.silent_since(seconds(5)), Names{});
  EXPECT_FALSE(service_.awaits_service(seconds(5), now_));
  service_.see(Op{.time = now_, .process = 1, .kind = Kind::invoke, .f = "read", .node = "n1"});
  now_ += seconds(20);
  serve("n1", {"write"});
  EXPECT_EQ(service_.silent_since(seconds(5)), all_) << "a read that hangs is a request";
}

TEST_F(LiveServiceTest, WhereOnlyALeaderTakesWritesNobodyOwesOne) {
  service_.add(Roster{all_, {"n1"}});
  for (const char* node : {"n1", "n2", "n3"}) serve(node, {"read"});
  EXPECT_EQ(service_.silent_since(now_), Names{});
}

}  // namespace
}  // namespace clew
