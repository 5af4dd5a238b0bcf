#include <gtest/gtest.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <fstream>
#include <functional>
#include <set>
#include <thread>

#include "harness/error.h"
#include "harness/system.h"
#include "harness/systems/large_value.h"
#include "tests/support/etcd_cache.h"
#include "tests/support/in_memory.h"
#include "tests/support/loopback_cluster.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

namespace fs = std::filesystem;
using std::chrono::milliseconds;
using std::chrono::seconds;

const bool in_memory = use_memory(std::uintmax_t{2} << 30);

Deadline in(Nanos patience) { return Clock::now() + patience; }

std::unique_ptr<System> make_etcd(
    std::map<std::string, std::vector<std::string>, std::less<>> given = {}) {
  const auto& entry = SystemRegistry::instance().find("system", "etcd");
  for (const OptionSpec& option : entry.options)
    given.try_emplace(std::string(option.name), option.fallback.empty()
                                                    ? std::vector<std::string>{}
                                                    : std::vector{std::string(option.fallback)});
  return entry.make(Options(std::move(given)));
}

// Three nodes of a running etcd.
class EtcdCluster : public ::testing::Test {
 protected:
  void SetUp() override { up(3, make_etcd()); }

  void up(int nodes, std::unique_ptr<System> system) {
    system_ = std::move(system);
    try {
      system_->prepare(cache());
    } catch (const EnvironmentError& e) { GTEST_SKIP() << e.what(); }
    cluster_ = std::make_unique<LoopbackCluster>(nodes, folder_.path());
    const auto start = Clock::now();
    for (const Node& node : cluster_->nodes()) system_->start(*cluster_, node);
    system_->await_ready(*cluster_, in(seconds(60)));
    RecordProperty("ready_ms", std::to_string((Clock::now() - start) / milliseconds(1)));
  }

  const Node& node(int id) const { return cluster_->nodes()[static_cast<std::size_t>(id - 1)]; }
  std::unique_ptr<Client> client(int id) { return system_->connect(*cluster_, node(id)); }

  static Completion ask(Client& client, const std::string& f, const Value& value = {},
                        Nanos patience = seconds(30), const std::string& key = "k") {
    return client.invoke({.f = f, .key = key, .value = value}, in(patience));
  }

  HasPrimary& leaders() { return dynamic_cast<HasPrimary&>(*system_); }

  // What every node claims, once they claim the same.
  Leadership agreed(const std::set<int>& ids) {
    const Deadline deadline = in(seconds(60));
    while (left(deadline) > Nanos{0}) {
      std::set<std::pair<std::string, std::int64_t>> claims;
      for (const int id : ids) {
        const auto claim = leaders().leadership(*cluster_, node(id), in(seconds(1)));
        claims.emplace(claim ? claim->leader : "", claim ? claim->term : -1);
      }
      if (claims.size() == 1 && !claims.begin()->first.empty())
        return {.leader = claims.begin()->first, .term = claims.begin()->second};
      std::this_thread::sleep_for(milliseconds(10));
    }
    ADD_FAILURE() << "the nodes do not agree on a leader";
    return {};
  }

  TemporaryFolder folder_;
  std::unique_ptr<System> system_;
  std::unique_ptr<LoopbackCluster> cluster_;
};

TEST_F(EtcdCluster, AWriteThroughOneNodeIsReadThroughEveryOther) {
  auto writer = client(1);
  const Completion written = ask(*writer, "write", 41);
  ASSERT_EQ(written.kind, Kind::ok) << written.error;
  for (int id = 1; id <= 3; ++id) {
    const Completion read = ask(*client(id), "read");
    ASSERT_EQ(read.kind, Kind::ok) << read.error;
    EXPECT_EQ(read.value, Value(41));
  }
}

TEST_F(EtcdCluster, AMissingKeyReadsAsNil) {
  const Completion read = ask(*client(2), "read");
  ASSERT_EQ(read.kind, Kind::ok) << read.error;
  EXPECT_TRUE(read.value.is_nil());
}

TEST_F(EtcdCluster, KeysAreIndependentAndValuesAreAny64BitInteger) {
  auto any = client(1);
  const Value least(std::numeric_limits<std::int64_t>::min());
  EXPECT_EQ(ask(*any, "write", least, seconds(30), "a").kind, Kind::ok);
  EXPECT_EQ(ask(*any, "write", 0, seconds(30), "b").kind, Kind::ok);
  EXPECT_EQ(ask(*any, "read", {}, seconds(30), "a").value, least);
  EXPECT_EQ(ask(*any, "read", {}, seconds(30), "b").value, Value(0));
}

TEST_F(EtcdCluster, ACasTakesEffectOnlyWhereTheOldValueIsHeld) {
  auto any = client(3);
  const Value one_to_two(Value::List{1, 2});
  EXPECT_EQ(ask(*any, "cas", one_to_two).error, compare_failed) << "of a missing key";
  ASSERT_EQ(ask(*any, "write", 1).kind, Kind::ok);
  const Completion done = ask(*any, "cas", one_to_two);
  EXPECT_EQ(done.kind, Kind::ok) << done.error;
  EXPECT_EQ(ask(*any, "read").value, Value(2));
  const Completion refused = ask(*any, "cas", one_to_two);
  EXPECT_EQ(refused.kind, Kind::fail);
  EXPECT_EQ(refused.error, compare_failed);
  EXPECT_EQ(ask(*any, "read").value, Value(2));
}

TEST_F(EtcdCluster, GrpcAndTheGatewayAgreeOnValuesOfAnySizeAndOnNone) {
  const auto grpc = make_etcd({{"read-timeout", {"30s"}}})->connect(*cluster_, node(1));
  const auto gateway =
      make_etcd({{"read-timeout", {"30s"}}, {"gateway", {"true"}}})->connect(*cluster_, node(2));
  Value before;
  for (const Value& value :
       {Value(1), Value(""), large_value(1, 700'000), large_value(2, 700'000), Value()}) {
    const Completion swapped = ask(*grpc, "cas", Value::List{before, value});
    ASSERT_EQ(swapped.kind, Kind::ok) << swapped.error;
    EXPECT_EQ(ask(*grpc, "cas", Value::List{before, value}).error, compare_failed);
    const Completion seen = ask(*gateway, "read");
    EXPECT_EQ(seen.value, value);
    for (int i = 0; i < 8; ++i) {  // More than a window of HTTP/2 takes.
      const Completion read = ask(*grpc, "read");
      EXPECT_EQ(read.value, value) << read.error;
      EXPECT_EQ(read.revision, seen.revision);
    }
    before = value;
  }
}

TEST_F(EtcdCluster, EveryNodeNamesTheSameLeaderAndASurvivorTakesOverWithAHigherTerm) {
  const Leadership first = agreed({1, 2, 3});
  cluster_->signal(cluster_->node(first.leader), SIGKILL);
  std::set<int> survivors;
  for (const Node& each : cluster_->nodes())
    if (each.name != first.leader) survivors.insert(each.id);
  const Deadline deadline = in(seconds(60));
  Leadership second = agreed(survivors);
  // The term that etcd tells is the one of its last applied entry: it follows the leader's name.
  while ((second.leader == first.leader || second.term <= first.term) && left(deadline) > Nanos{0})
    second = agreed(survivors);
  EXPECT_NE(second.leader, first.leader);
  EXPECT_GT(second.term, first.term);
  EXPECT_FALSE(leaders().leadership(*cluster_, cluster_->node(first.leader), in(seconds(1))))
      << "a dead node claims nothing";
}

TEST_F(EtcdCluster, ANodeAskedFirstNamesALeaderThatNobodyAskedYet) {
  const std::string leader = agreed({1, 2, 3}).leader;
  for (const Node& each : cluster_->nodes()) {
    const auto knows_nobody = make_etcd();
    const auto claim =
        dynamic_cast<HasPrimary&>(*knows_nobody).leadership(*cluster_, each, in(seconds(2)));
    ASSERT_TRUE(claim);
    EXPECT_EQ(claim->leader, leader) << each.name;
  }
}

TEST_F(EtcdCluster, WhatWasAcknowledgedSurvivesTheDeathOfEveryNode) {
  ASSERT_EQ(ask(*client(1), "write", 7).kind, Kind::ok);
  for (const Node& each : cluster_->nodes()) cluster_->signal(each, SIGKILL);
  for (const Node& each : cluster_->nodes())
    ASSERT_TRUE(cluster_->await(each, Life::gone, in(seconds(30))));
  auto orphan = client(1);
  const Completion refused = ask(*orphan, "write", 8);
  EXPECT_EQ(refused.kind, Kind::fail) << "nothing listens: nothing was sent";
  for (const Node& each : cluster_->nodes()) system_->start(*cluster_, each);
  system_->await_ready(*cluster_, in(seconds(60)));
  const Completion read = ask(*orphan, "read");
  ASSERT_EQ(read.kind, Kind::ok) << read.error << " (after a failure the same client dials anew)";
  EXPECT_EQ(read.value, Value(7));
}

TEST_F(EtcdCluster, WithoutAMajorityAWriteIsUnknownAndAReadFails) {
  ASSERT_EQ(ask(*client(1), "write", 1).kind, Kind::ok);
  cluster_->signal(node(2), SIGSTOP);
  cluster_->signal(node(3), SIGSTOP);
  ASSERT_TRUE(cluster_->await(node(2), Life::stopped, in(seconds(30))));
  ASSERT_TRUE(cluster_->await(node(3), Life::stopped, in(seconds(30))));
  const Completion write = ask(*client(1), "write", 2, milliseconds(700));
  EXPECT_EQ(write.kind, Kind::info) << write.error;
  const Completion read = ask(*client(1), "read", {}, milliseconds(700));
  EXPECT_EQ(read.kind, Kind::fail) << to_text(read.value);
  cluster_->signal(node(2), SIGCONT);
  cluster_->signal(node(3), SIGCONT);
  system_->await_ready(*cluster_, in(seconds(60)));
}

// An election timeout that a busy machine does not reach by itself.
class PatientEtcdCluster : public EtcdCluster {
 protected:
  void SetUp() override { up(3, make_etcd({{"election", {"2s"}}})); }
};

TEST_F(PatientEtcdCluster, AReadyClusterElectsNobodyAnewWhileItIsUnderLoad) {
  const Leadership before = agreed({1, 2, 3});
  std::atomic<int> acknowledged = 0;
  std::vector<std::jthread> load;
  for (int id = 1; id <= 3; ++id)
    load.emplace_back([&, id](const std::stop_token& stop) {
      auto mine = client(id);
      for (int value = 0; !stop.stop_requested(); ++value)
        if (ask(*mine, "write", value, seconds(2), "k" + std::to_string(id)).kind == Kind::ok)
          ++acknowledged;
    });
  std::this_thread::sleep_for(seconds(4));  // The longest that a follower waits for a heartbeat.
  load.clear();
  EXPECT_GT(acknowledged, 0);
  const Leadership after = agreed({1, 2, 3});
  EXPECT_EQ(after.leader, before.leader);
  EXPECT_EQ(after.term, before.term);
}

// What an action throws, as text.
template <class Error>
std::string complaint_of(const std::function<void()>& action) {
  try {
    action();
  } catch (const Error& e) { return e.what(); }
  return "nothing was thrown";
}

// What it says after that is how its options are used: a hundred lines that explain nothing.
TEST(EtcdStart, ThatFailsIsToldWithTheNodesEndItsFirstErrorAndItsLog) {
  const TemporaryFolder folder;
  for (const auto& [argument, complaint] :
       {std::pair{"--no-such-option", "flag provided but not defined: -no-such-option"},
        std::pair{"--election-timeout=1", "--election-timeout"},
        std::pair{"--data-dir=/proc/none", "/proc/none"}}) {
    const auto broken = make_etcd({{"node-arg", {argument}}});
    try {
      broken->prepare(cache());
    } catch (const EnvironmentError& e) { GTEST_SKIP() << e.what(); }
    LoopbackCluster cluster(1, folder.path() / argument);
    const Node& node = cluster.nodes().front();
    broken->start(cluster, node);
    const std::string text =
        complaint_of<EnvironmentError>([&] { broken->await_ready(cluster, in(seconds(60))); });
    EXPECT_NE(text.find("n1 exited with "), std::string::npos) << text;
    EXPECT_NE(text.find(complaint), std::string::npos) << text;
    EXPECT_TRUE(text.ends_with("its log: " + cluster.log_file(node).string())) << text;
  }
}

TEST_F(EtcdCluster, ANodeThatIsNotThereKeepsTheClusterFromBeingReady) {
  cluster_->signal(node(2), SIGSTOP);
  ASSERT_TRUE(cluster_->await(node(2), Life::stopped, in(seconds(30))));
  const std::string text =
      complaint_of<EnvironmentError>([&] { system_->await_ready(*cluster_, in(seconds(1))); });
  EXPECT_NE(text.find("n2 does not respond"), std::string::npos) << text;
}

class SerializableEtcd : public EtcdCluster {
 protected:
  void SetUp() override { up(3, make_etcd({{"serializable", {"true"}}})); }
};

TEST_F(SerializableEtcd, ANodeWithoutAMajorityStillAnswersReadsFromItsOwnCopy) {
  ASSERT_EQ(ask(*client(1), "write", 5).kind, Kind::ok);
  cluster_->signal(node(2), SIGKILL);
  cluster_->signal(node(3), SIGKILL);
  ASSERT_TRUE(cluster_->await(node(2), Life::gone, in(seconds(30))));
  ASSERT_TRUE(cluster_->await(node(3), Life::gone, in(seconds(30))));
  const Completion read = ask(*client(1), "read");
  ASSERT_EQ(read.kind, Kind::ok) << read.error;
  EXPECT_EQ(read.value, Value(5));
}

class FiveEtcdNodes : public EtcdCluster {
 protected:
  void SetUp() override { up(5, make_etcd()); }
};

TEST_F(FiveEtcdNodes, AreReadyAndAgree) { EXPECT_FALSE(agreed({1, 2, 3, 4, 5}).leader.empty()); }

TEST(EtcdProgram, ThatIsMissingOrNotExecutableIsBadUsage) {
  const TemporaryFolder folder;
  for (const fs::path& bin : {folder.path() / "none", folder.path()}) {
    const auto system = make_etcd({{"bin", {bin.string()}}});
    const std::string text = complaint_of<UsageError>([&] { system->prepare(folder.path()); });
    EXPECT_NE(text.find("--bin: " + bin.string()), std::string::npos) << text;
  }
}

TEST(EtcdProgram, OfAnUnsupportedVersionIsTurnedAwayWithTheOnesThatAreSupported) {
  const TemporaryFolder folder;
  const fs::path bin = folder.path() / "etcd";
  std::ofstream(bin) << "#!/bin/sh\necho etcd Version: 3.3.8\n";
  fs::permissions(bin, fs::perms::owner_all);
  const auto system = make_etcd({{"bin", {bin.string()}}});
  const std::string text = complaint_of<EnvironmentError>([&] { system->prepare(folder.path()); });
  EXPECT_EQ(text,
            "etcd 3.3.8 is not supported; name one of 3.4 to 3.7 by etcd@VERSION or --bin PATH");
}

TEST(EtcdProgram, ThatDoesNotAnswerAsEtcdIsTurnedAway) {
  const TemporaryFolder folder;
  const auto system = make_etcd({{"bin", {"/bin/true"}}});
  const std::string text = complaint_of<EnvironmentError>([&] { system->prepare(folder.path()); });
  EXPECT_NE(text.find("/bin/true --version does not look like that of etcd"), std::string::npos)
      << text;
}

}  // namespace
}  // namespace clew
