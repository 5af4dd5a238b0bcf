// A real Redis with its Sentinels: Debian's, fetched as clew does it.

#include <gtest/gtest.h>

#include <csignal>

#include "harness/error.h"
#include "harness/system.h"
#include "harness/systems/servers.h"
#include "tests/support/etcd_cache.h"
#include "tests/support/loopback_cluster.h"
#include "tests/support/plugin.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

using std::chrono::seconds;

Completion ask(Client& client, const std::string& f, const Value& value = {}) {
  return client.invoke({.f = f, .key = "k", .value = value}, Clock::now() + seconds(10));
}

TEST(Redis, ServesWhatItsClientAsksAndElectsANewMaster) {
  const auto redis = testing::make_plugin<System>("redis");
  try {
    redis->prepare(cache());
  } catch (const EnvironmentError& e) { GTEST_SKIP() << e.what(); }
  const TemporaryFolder folder;
  LoopbackCluster cluster(3, folder.path());
  for (const Node& node : cluster.nodes()) redis->start(cluster, node);
  redis->await_ready(cluster, Clock::now() + seconds(60));

  const auto client = redis->connect(cluster, cluster.nodes()[1]);
  EXPECT_TRUE(ask(*client, "read").value.is_nil());
  EXPECT_EQ(ask(*client, "cas", Value::List{Value(), "x"}).kind, Kind::ok);
  EXPECT_EQ(ask(*client, "write", 1).kind, Kind::ok);
  EXPECT_EQ(ask(*client, "cas", Value::List{1, 2}).kind, Kind::ok);
  EXPECT_EQ(ask(*client, "cas", Value::List{1, 3}).error, compare_failed);
  EXPECT_EQ(ask(*redis->connect(cluster, cluster.nodes()[2]), "read").value, Value(2));

  auto& leaders = dynamic_cast<HasPrimary&>(*redis);
  const auto claim = [&] {
    return leaders.leadership(cluster, cluster.nodes()[1], Clock::now() + seconds(2))
        .value_or(Leadership{});
  };
  ASSERT_EQ(claim().leader, "n1");
  cluster.signal(cluster.nodes()[0], SIGKILL);
  for (const Deadline end = Clock::now() + seconds(60);
       claim().leader == "n1" && left(end) > Nanos{0};) {}
  EXPECT_GT(claim().term, 0);
  EXPECT_NE(claim().leader, "n1");
  EXPECT_EQ(ask(*redis->connect(cluster, cluster.nodes()[2]), "read").value, Value(2));
}

TEST(Redis, ListsCanBeReadOnTheOldestSupportedVersion) {
  const auto redis = testing::make_plugin<System>("redis");
  dynamic_cast<HasVersions&>(*redis).servers().ask("6.2.6", std::vector<std::string>{"n1"});
  try {
    redis->prepare(cache());
  } catch (const EnvironmentError& e) { GTEST_SKIP() << e.what(); }
  const TemporaryFolder folder;
  LoopbackCluster cluster(1, folder.path());
  redis->start(cluster, cluster.nodes()[0]);
  redis->await_ready(cluster, Clock::now() + seconds(60));

  const auto client = redis->connect(cluster, cluster.nodes()[0]);
  EXPECT_EQ(ask(*client, "append", 1).kind, Kind::ok);
  EXPECT_EQ(ask(*client, "append", 2).kind, Kind::ok);
  const Completion read = ask(*client, "read");
  EXPECT_EQ(to_json(read.value), "[1,2]") << read.error;
}

}  // namespace
}  // namespace clew
