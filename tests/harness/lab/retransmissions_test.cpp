#include "tests/harness/lab/net.h"

namespace clew {
namespace {

using namespace std::chrono_literals;

TEST(Retransmissions, TcpGoesOnAtTheHealNotAtItsNextTimeoutAndDatagramsStayLost) {
  CLEW_NEEDS_SANDBOX();
  in_the_sandbox([] {
    Net net(best_port_kind());
    Fd client, server;
    ASSERT_NO_FATAL_FAILURE(net.connect_tcp(client, server));
    net.fabric->overlay("cut", one_way(1, 2, hole()));
    ASSERT_TRUE(net.send(1, 2, 7));
    ASSERT_EQ(::send(client.get(), "x", 1, MSG_NOSIGNAL), 1);
    // The datagram and five tries: the next one is a second away, at least.
    ASSERT_TRUE(eventually(20s, [&] { return net.fabric->count(1, 2).dropped >= 6; }));
    net.fabric->overlay("another", one_way(1, 3, hole()));
    EXPECT_FALSE(readable(server, 20));
    net.fabric->remove("cut");
    EXPECT_TRUE(readable(server, 500));
    EXPECT_TRUE(net.receive(2, 0).empty());
  });
}

}  // namespace
}  // namespace clew
