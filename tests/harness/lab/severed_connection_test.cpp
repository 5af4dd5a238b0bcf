#include <string>

#include "tests/harness/lab/net.h"

namespace clew {
namespace {

// How many of the bytes arrive.
std::size_t transmit(const Fd& from, const Fd& to, std::size_t bytes) {
  std::string data(bytes, 'x');
  EXPECT_GT(::send(from.get(), data.data(), bytes, MSG_NOSIGNAL), 0);
  std::size_t received = 0;
  while (received < bytes && readable(to, 10'000)) {
    const ssize_t more = ::recv(to.get(), data.data(), bytes, 0);
    EXPECT_GE(more, 0) << "the receiver gets no error";
    if (more <= 0) return received;
    received += static_cast<std::size_t>(more);
  }
  EXPECT_EQ(received, bytes) << "it timed out";
  return received;
}

TEST(SeveredConnection, OnlyTheFirstLongMessageEndsEarly) {
  CLEW_NEEDS_SANDBOX();
  in_the_sandbox([] {
    Net net(best_port_kind());
    Fd client, server, next_client, next_server;
    ASSERT_NO_FATAL_FAILURE(net.connect_tcp(client, server));
    net.fabric->sever("short", {{1, 2}}, 5000);
    for (int i = 0; i < 4; ++i) {
      EXPECT_EQ(transmit(client, server, 4000), 4000U);
      EXPECT_EQ(transmit(server, client, 30'000), 30'000U) << "that is another link";
    }
    EXPECT_FALSE(net.fabric->has_severed("short"));

    const std::size_t received = transmit(client, server, 30'000);
    EXPECT_GE(received, 5000U);
    EXPECT_LT(received, 30'000U);
    EXPECT_TRUE(net.fabric->has_severed("short"));
    EXPECT_TRUE(readable(client, 10'000));
    EXPECT_EQ(::send(client.get(), "x", 1, MSG_NOSIGNAL), -1) << "the sender is reset";

    ASSERT_NO_FATAL_FAILURE(net.connect_tcp(next_client, next_server, 7002));
    EXPECT_EQ(transmit(next_client, next_server, 30'000), 30'000U);
  });
}

}  // namespace
}  // namespace clew
