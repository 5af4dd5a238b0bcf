#include "net.h"

namespace clew {
namespace {

using namespace std::chrono_literals;

TEST(Retransmissions, TcpGoesOnAtTheHealNotAtItsNextTimeoutAndDatagramsStayLost) {
  CLEW_NEEDS_SANDBOX();
  in_the_sandbox([] {
    Net net(best_port_kind());
    const Fd listener = socket_in(net.netns(2), SOCK_STREAM);
    ASSERT_TRUE(bind_to(listener, 2, 7001));
    ASSERT_EQ(::listen(listener.get(), 1), 0);
    const Fd client = socket_in(net.netns(1), SOCK_STREAM);
    const sockaddr_in to = endpoint(2, 7001);
    ::connect(client.get(), reinterpret_cast<const sockaddr*>(&to), sizeof to);
    ASSERT_TRUE(readable(listener, 10'000));
    const Fd server(::accept(listener.get(), nullptr, nullptr));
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
