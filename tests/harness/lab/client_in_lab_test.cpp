#include <fstream>

#include "harness/lab/lab.h"
#include "harness/systems/external/external_client.h"
#include "tests/harness/lab/inside.h"
#include "tests/support/small_store.h"

namespace clew {
namespace {

using namespace std::chrono_literals;

TEST(Lab, AClientThatIsAProgramReachesTheNodes) {
  CLEW_NEEDS_SANDBOX();
  if (!std::filesystem::exists("/usr/bin/python3"))
    GTEST_SKIP() << "python3 is missing: apt-get install python3";
  in_the_sandbox([] {
    const Scratch scratch;
    Lab lab(2, scratch.path());
    const Node& node = lab.node("n2");
    lab.machine(node).put("store.py", small_store);
    lab.start(node, {{"/usr/bin/python3", "store.py", node.address, "8080"}, {}});
    std::string why;
    ASSERT_TRUE(eventually(20s, [&] {
      return static_cast<bool>(lab.dial(node, 8080, Clock::now() + 1s, why));
    })) << why;
    ExternalClients clients;
    const ClientCommand command{
        .argv = {"/usr/bin/python3", CLEW_SOURCE_DIR "/harness/systems/examples/client.py"},
        .node = node.name,
        .address = node.address + ":8080"};
    auto client = clients.connect(command);
    const auto ask = [&](Op op) { return client->invoke(op, Clock::now() + 10s); };
    EXPECT_EQ(ask({.f = "write", .key = "k", .value = 7}).error, "");
    EXPECT_EQ(ask({.f = "read", .key = "k"}).value, Value(7));
    EXPECT_EQ(ask({.f = "cas", .key = "k", .value = Value::List{8, 9}}).error, compare_failed);
    lab.signal(node, SIGKILL);
    ASSERT_TRUE(lab.await(node, Life::gone, Clock::now() + 10s));
    // Its connection may not know yet that the other end is gone; a new one does.
    EXPECT_NE(ask({.f = "write", .key = "k", .value = 8}).kind, Kind::ok);
    client = clients.connect(command);
    EXPECT_EQ(ask({.f = "write", .key = "k", .value = 8}).kind, Kind::fail) << "nothing listens";
  });
}

}  // namespace
}  // namespace clew
