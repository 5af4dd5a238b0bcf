#include "harness/run/node_service.h"

#include <gtest/gtest.h>

namespace clew {
namespace {

class NodeServiceTest : public ::testing::Test {
 protected:
  using Names = std::vector<std::string>;

  void serve(const char* node, const Names& functions, int time) {
    for (const std::string& f : functions)
      service_.see(Op{.time = Nanos(time), .process = 0, .kind = Kind::ok, .f = f, .node = node});
  }
  void restart_n2() {
    FaultRecord kill{.fault = "kill", .applied = Nanos(5)};
    kill.healing = Nanos(6);
    kill.hit = Value::object({{"nodes", Value::List{"n2"}}});
    service_.see(kill);
  }

  NodeService service_{
      {{.name = "read", .shows = true}, {.name = "write", .changes = true}, {.name = "watch"}},
      std::chrono::milliseconds(6500)};
};

TEST_F(NodeServiceTest, ANodeIsSilentUntilItHasServedAReadAndAWrite) {
  for (const char* node : {"n1", "n2"}) serve(node, {"read", "write"}, 1);
  restart_n2();
  serve("n1", {"read", "write"}, 8);
  serve("n2", {"watch"}, 8);
  EXPECT_TRUE(service_.is_starting("n2", Nanos(9)));
  EXPECT_FALSE(service_.all_read_since(Nanos(7)));
  serve("n2", {"read"}, 8);
  EXPECT_TRUE(service_.all_read_since(Nanos(7)));
  EXPECT_FALSE(service_.is_starting("n2", Nanos(9)));
  EXPECT_EQ(service_.silent_since(Nanos(7)), Names{"n2"});
  serve("n2", {"write"}, 9);
  EXPECT_EQ(service_.silent_since(Nanos(7)), Names{});
}

TEST_F(NodeServiceTest, WhereOnlyALeaderTakesWritesNobodyOwesOne) {
  serve("n1", {"read", "write"}, 1);
  serve("n2", {"read"}, 1);
  restart_n2();
  serve("n1", {"read"}, 8);
  serve("n2", {"read", "write"}, 8);
  EXPECT_EQ(service_.silent_since(Nanos(7)), Names{});
}

TEST_F(NodeServiceTest, AStartDoesNotExcuseANodeForever) {
  serve("n2", {"read", "write"}, 1);
  restart_n2();
  EXPECT_TRUE(service_.is_starting("n2", std::chrono::seconds(6)));
  EXPECT_FALSE(service_.is_starting("n2", std::chrono::seconds(7)));
}

}  // namespace
}  // namespace clew
