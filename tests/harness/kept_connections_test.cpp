#include "harness/systems/kept_connections.h"

#include <gtest/gtest.h>

#include "tests/support/one_server.h"

namespace clew {
namespace {

class KeptConnectionsTest : public ::testing::Test {
 protected:
  // Returns the number of the connection that the request got.
  int ask(
      const std::string& node, const std::function<bool()>& succeeds = [] { return true; }) {
    int used = 0;
    connections_.ask(
        cluster_, {.name = node}, [this] { return std::make_unique<int>(++made_); },
        [&](int connection) {
          used = connection;
          return succeeds();
        });
    return used;
  }

  testing::OneServer cluster_{nullptr};
  KeptConnections<int> connections_;
  int made_ = 0;
};

TEST_F(KeptConnectionsTest, EachNodeKeepsItsOwnUntilARequestFails) {
  EXPECT_EQ(ask("n1"), 1);
  EXPECT_EQ(ask("n2"), 2);
  EXPECT_EQ(ask("n1", [] { return false; }), 1);
  EXPECT_EQ(ask("n1"), 3);
  EXPECT_EQ(ask("n2"), 2);
}

TEST_F(KeptConnectionsTest, RequestsThatOverlapShareNone) {
  ask("n1");
  ask("n1", [this] {
    EXPECT_EQ(ask("n1"), 2);
    return true;
  });
}

}  // namespace
}  // namespace clew
