// A real Consul: Debian's, fetched as clew does it.

#include <gtest/gtest.h>

#include <csignal>

#include "harness/error.h"
#include "harness/system.h"
#include "tests/support/etcd_cache.h"
#include "tests/support/loopback_cluster.h"
#include "tests/support/plugin.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

using std::chrono::seconds;

Completion ask(Client& client, const std::string& f, const Value& value = {},
               const std::string& key = "k") {
  return client.invoke({.f = f, .key = key, .value = value}, Clock::now() + seconds(10));
}

// One cluster for all, so that three servers start once.
TEST(Consul, ServesWhatItsClientAsksAndElectsASuccessor) {
  const auto consul = testing::make_plugin<System>("consul");
  try {
    consul->prepare(cache());
  } catch (const EnvironmentError& e) { GTEST_SKIP() << e.what(); }
  EXPECT_EQ(consul->version(), "1.8.7");
  const TemporaryFolder folder;
  LoopbackCluster cluster(3, folder.path());
  for (const Node& node : cluster.nodes()) consul->start(cluster, node);
  consul->await_ready(cluster, Clock::now() + seconds(60));

  const auto client = consul->connect(cluster, cluster.nodes()[0]);
  EXPECT_TRUE(ask(*client, "read").value.is_nil());
  EXPECT_EQ(ask(*client, "write", 1).kind, Kind::ok);
  EXPECT_EQ(ask(*client, "cas", Value::List{1, 2}).kind, Kind::ok);
  EXPECT_EQ(ask(*client, "cas", Value::List{1, 3}).error, compare_failed);
  for (const Node& node : cluster.nodes())
    EXPECT_EQ(ask(*consul->connect(cluster, node), "read").value, Value(2)) << node.name;

  for (const char* key : {"d-b", "d-a", "d-c", "d1-a"}) ask(*client, "write", 7, key);
  EXPECT_EQ(ask(*client, "delete", {}, "d-b").kind, Kind::ok);
  EXPECT_EQ(to_json(ask(*client, "range", {}, "d-").value), R"([["a",7],["c",7]])");
  EXPECT_EQ(to_json(ask(*client, "range", {}, "e-").value), "[]");

  const auto other = consul->connect(cluster, cluster.nodes()[1]);
  EXPECT_EQ(ask(*client, "acquire", {}, "lock").kind, Kind::ok);
  EXPECT_EQ(ask(*other, "acquire", {}, "lock").kind, Kind::fail);
  EXPECT_EQ(ask(*client, "release", {}, "lock").kind, Kind::ok);
  EXPECT_EQ(ask(*other, "acquire", {}, "lock").kind, Kind::ok);

  auto& leaders = dynamic_cast<HasPrimary&>(*consul);
  const auto claim = [&](const Node& node) {
    return leaders.leadership(cluster, node, Clock::now() + seconds(2)).value_or(Leadership{});
  };
  const Leadership before = claim(cluster.nodes()[0]);
  ASSERT_FALSE(before.leader.empty());
  cluster.signal(cluster.node(before.leader), SIGKILL);
  const Node& survivor = cluster.nodes()[before.leader == "n1" ? 1 : 0];
  Leadership after = claim(survivor);
  for (const Deadline end = Clock::now() + seconds(60);
       (after.leader.empty() || after.leader == before.leader) && left(end) > Nanos{0};)
    after = claim(survivor);
  EXPECT_NE(after.leader, before.leader);
  EXPECT_GT(after.term, before.term);

  consul->start(cluster, cluster.node(before.leader));
  consul->await_ready(cluster, Clock::now() + seconds(60));
  EXPECT_EQ(ask(*consul->connect(cluster, survivor), "read").value, Value(2));
}

TEST(ConsulOptions, ThatConsulWouldRefuseAreBadUsage) {
  EXPECT_THROW(testing::make_plugin<System>("consul", {{"consistency", {"strong"}}}), UsageError);
  EXPECT_THROW(testing::make_plugin<System>("consul", {{"raft-multiplier", {"11"}}}), UsageError);
  const auto consul = testing::make_plugin<System>("consul", {{"bin", {"/bin/true"}}});
  EXPECT_THROW(consul->prepare(cache()), EnvironmentError);
}

}  // namespace
}  // namespace clew
