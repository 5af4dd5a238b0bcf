// Runs of the systems beside etcd: as they promise, and in the weaker ways that they document.
// Skipped where there is no lab, or no such server to be had.

#include <gtest/gtest.h>

#include <fstream>

#include "harness/node/clock/clock_look.h"
#include "harness/node/disk/fuse_disk.h"
#include "tests/cli/command.h"
#include "tests/support/etcd_cache.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

void expect_run(const std::vector<std::string>& words, int exit_code, const std::string& says) {
  try {
    run_in_sandbox({}, [] { return 0; });
  } catch (const EnvironmentError& e) { GTEST_SKIP() << e.what(); }
  for (const std::string& word : words) {
    const std::string missing = word.starts_with("power-loss")       ? FuseDisk::why_not()
                                : word.ends_with("slow-leader.toml") ? why_clocks_cannot_be_bent()
                                                                     : "";
    if (!missing.empty()) GTEST_SKIP() << missing;
  }
  const TemporaryFolder folder;
  std::vector<std::string> all{"test", "-q", "--verbose", "--seed", "1"};
  if (words.front() != "tidb") all.insert(all.end(), {"--nodes", "3"});
  all.insert(all.end(), words.begin(), words.end());
  const CommandResult result = testing::clew(all, folder.path());
  // A cluster that does not start also exits with 4, and that is a failure.
  for (const char* unavailable : {"cannot fetch ", "ZooKeeper needs Java"})
    if (result.exit_code == 4 && result.err.find(unavailable) != std::string::npos)
      GTEST_SKIP() << result.err;
  EXPECT_EQ(result.exit_code, exit_code) << result.out << result.err;
  EXPECT_NE(result.out.find(says), std::string::npos) << result.out;
  EXPECT_EQ(result.out.find("does not excuse it"), std::string::npos) << result.out;
}

TEST(OtherSystems, ConsulIsLinearizableWhereItPromisesToBe) {
  expect_run({"consul", "--nemesis", "partition,kill", "--time-limit", "12"}, 0, "LINEARIZABLE");
}

TEST(OtherSystems, StaleReadsOfConsulAreFound) {
  expect_run({"consul", "--consistency", "stale", "--nemesis", "partition", "--time-limit", "12"},
             1, "reads were stale");
}

TEST(OtherSystems, RedisLosesWhatItAcknowledgedWhenAnotherMasterTakesOver) {
  expect_run(
      {"redis", "--nemesis", "partition:leader", "--nemesis-interval", "5s", "--time-limit", "15"},
      1, "reads were stale");
}

// One fault at a time: both releases lose writes if a fault interrupts a follower that catches up.
TEST(OtherSystems, ZookeeperIsLinearizableBehindAMajority) {
  const TemporaryFolder folder;
  std::ofstream(folder.path() / "in-turn.toml") << R"(fault = [
{id = "cut", fault = "partition", target = "leader", at = "1s", lasts = "3s"},
{fault = "kill", target = "leader", on = {ack = "write", node = "hit:cut", after = "cut", count = 20}, lasts = "2s"}])";
  expect_run({"zookeeper", "--schedule", folder.path() / "in-turn.toml", "--time-limit", "12"}, 0,
             "the history is linearizable");  // It may meet a waived bug.
}

TEST(OtherSystems, WhatAServerOfZookeeperReadsAloneIsAsOldAsItPromises) {
  expect_run({"zookeeper", "--consistency", "local", "--nemesis", "partition", "--time-limit", "12",
              "--expect", "promised"},
             0, "AS PROMISED");
}

TEST(OtherSystems, NatsLosesWhatItAcknowledgedWhenPowerFails) {
  expect_run({"nats", "--nemesis", "power-loss:all", "--time-limit", "15"}, 1,
             "This mode promises no more: it acknowledges before it writes to the disk for good");
}

TEST(OtherSystems, NatsKeepsItWhereItWritesToTheDiskAtOnce) {
  expect_run({"nats", "--sync", "always", "--nemesis", "power-loss:all", "--time-limit", "12"}, 0,
             "LINEARIZABLE");
}

TEST(OtherSystems, GaleraIsLinearizableWhereReadsWait) {
  expect_run({"galera", "--nemesis", "partition", "--time-limit", "6", "--operations=all"}, 0,
             "LINEARIZABLE");
}

std::string schedule(const std::string& name) {
  return "--schedule=" CLEW_SOURCE_DIR "/nemesis/schedules/" + name + ".toml";
}

TEST(OtherSystems, ALeaderOfConsulWhoseClockIsSlowAnswersDefaultReadsWithThePast) {
  expect_run({"consul", "--consistency=default", schedule("slow-leader"), "--fail-fast"}, 1,
             "a default read goes to the leader");
}

TEST(OtherSystems, ServicesOfConsulAreFoundAndGoneInTime) {
  expect_run({"consul", "--workload=discovery", "--nemesis=none", "--time-limit=4"}, 0, "VALID");
}

TEST(OtherSystems, WatchesOfZookeeperFireBeforeAnythingLaterIsSeen) {
  expect_run({"zookeeper", "--consistency=watch", "--nemesis=partition", "--time-limit=6"}, 0,
             "the history is linearizable");
}

TEST(OtherSystems, TokensGrowWhereLocksExpireUnderTheirHolders) {
  expect_run({"etcd", "--workload=lock", "--fenced", schedule("lock-expires"), "--time-limit=14"},
             0, "VALID");
}

TEST(OtherSystems, KubernetesIsLinearizableWhereTheMostRecentVersionIsAskedFor) {
  expect_run({"kubernetes@1.34.3", "--nemesis", "partition,kill", "--time-limit", "10"}, 0,
             "LINEARIZABLE");
}

TEST(OtherSystems, AnApiServerOfKubernetesAnswersFromItsCacheWhereAnyVersionWillDo) {
  expect_run({"kubernetes@1.34.3", "--consistency=any", "--etcd-servers=next",
              schedule("apiserver-cut-off"), "--time-limit=14", "--expect=promised"},
             0, "AS PROMISED");
}

TEST(OtherSystems, OptimisticTransactionsOfTidbAllowWriteSkew) {
  expect_run({"tidb", "--workload=write-skew", "--transactions=optimistic", "--nemesis=none",
              "--time-limit=4"},
             1, "detects conflicts only on what it writes");
}

TEST(OtherSystems, TidbKeepsWhatItAcknowledgedWhenItIsKilled) {
  expect_run({"tidb", "--nemesis", "kill,pause", "--time-limit", "10"}, 0, "LINEARIZABLE");
}

TEST(OtherSystems, TransactionsOfTidbThatAreRepeatedLoseMoney) {
  expect_run({"tidb", "--workload", "bank", "--transactions", "retry", "--nemesis", "none",
              "--time-limit", "6"},
             1, "This mode promises");
}

}  // namespace
}  // namespace clew
