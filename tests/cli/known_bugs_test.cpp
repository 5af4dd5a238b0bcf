// Bugs that Debian's etcd really has, found by the runs that the documentation
// names (docs/reference/systems.md). Skipped where there is no lab or no such etcd.

#include <gtest/gtest.h>

#include "harness/node/disk/fuse_disk.h"
#include "harness/sim/simulation.h"
#include "tests/cli/command.h"
#include "tests/support/debian_package.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

class KnownBugs : public ::testing::Test {
 protected:
  // Every reason to skip is decided before the run, so that a run that crashes is a failure.
  void SetUp() override {
    if (const std::string why = testing::missing_for_clusters(); !why.empty()) GTEST_SKIP() << why;
    const auto etcd = fetch_debian_package("etcd-server", cache()) / "usr/bin/etcd";
    version_ =
        run_command({etcd.string(), "--version"}, Clock::now() + std::chrono::seconds(60)).out;
    ASSERT_TRUE(version_.starts_with("etcd Version: ")) << version_;
  }

  // The exit code, what stdout said in `out_`.
  int run(std::vector<std::string> words) {
    words.insert(words.begin(), {"test", "etcd", "-q", "--verbose"});
    const CommandResult result = testing::clew(words, folder_.path());
    out_ = result.out + result.err;
    return result.exit_code;
  }
  bool has(const std::string& text) const { return out_.find(text) != std::string::npos; }

  TemporaryFolder folder_;
  std::string out_;
  std::string version_;  // What `etcd --version` prints.
};

TEST_F(KnownBugs, ATransactionThatFailedForTheClientIsSeenThroughOtherMembers) {
  if (!version_.starts_with("etcd Version: 3.4.")) GTEST_SKIP() << "fixed in " << version_;
  const int code =
      run({"--guarded-writes", "--nodes", "3", "--nemesis", "none", "--time-limit", "4"});
  EXPECT_EQ(code, 1) << out_;
  // Which of many failing keys and revisions lead the report varies.
  EXPECT_TRUE(has("NOT LINEARIZABLE")) << out_;
  EXPECT_TRUE(has("Members differ: ")) << out_;
  EXPECT_TRUE(has("Revisions go back: ") || has("Two writes have one revision: ")) << out_;
}

// This and the next need thousands of writes in a few seconds, which only virtual time can promise.
TEST_F(KnownBugs, AWatchOnAMemberThatCatchesUpByASnapshotGoesBackInTime) {
  if (!version_.starts_with("etcd Version: 3.4.")) GTEST_SKIP() << "fixed in " << version_;
  if (const std::string why = sim::why_no_simulation(); !why.empty()) GTEST_SKIP() << why;
  const std::string schedule =
      std::string(CLEW_SOURCE_DIR) + "/nemesis/schedules/watch-back-in-time.toml";
  const int code =
      run({"--workload", "watch", "--nodes", "3", "--concurrency", "4n", "--rate", "3000",
           "--op-timeout", "9s", "--time-limit", "6", "--cluster=sim", "--latency=100us",
           "--fsync-time=200us", "--node-arg=--snapshot-count=100", "--schedule", schedule});
  EXPECT_EQ(code, 1) << out_;
  EXPECT_TRUE(has("Watch goes back in time")) << out_;
}

TEST_F(KnownBugs, ARestartPurgesAWalFileThatAPowerLossMakesNecessaryAgain) {
  if (const std::string why = sim::why_no_simulation(); !why.empty()) GTEST_SKIP() << why;
  std::vector<std::string> words{
      "--nodes=3",
      "--time-limit=10",
      "--cluster=sim",
      "--rate=250",
      "--mix=1:9:0",
      "--schedule=" + std::string(CLEW_SOURCE_DIR) + "/nemesis/schedules/wal-purged.toml",
      "--initial-settings=--max-wals=1 --snapshot-count=800 --pre-vote=true "
      "wal.SegmentSizeBytes=65536"};
  EXPECT_EQ(run(words), 0) << out_;
  EXPECT_TRUE(has("power-loss 1 of 1")) << out_;
  words.at(1) = "--time-limit=20";  // It ends at the finding.
  words.insert(words.end(), {"--known-bugs", "--fail-fast"});
  run(words);
  EXPECT_TRUE(has("wal: file not found")) << out_;
}

// Not a bug: what --unsafe-no-fsync says. And with fsync nothing may be lost.
TEST_F(KnownBugs, WithFsyncAPowerLossOfAMajorityLosesNothing) {
  if (const std::string why = FuseDisk::why_not(); !why.empty()) GTEST_SKIP() << why;
  const int code =
      run({"--nemesis", "power-loss:majority", "--time-limit", "12", "--nemesis-interval", "4s"});
  EXPECT_EQ(code, 0) << out_;
  EXPECT_TRUE(has("power-loss 3 of 3") || has("power-loss 2 of 2")) << out_;
}

TEST_F(KnownBugs, LocksAreHeldByOneAtATimeWhileClientsGoOn) {
  const int code = run({"--workload", "lock", "--time-limit", "8", "--nemesis", "kill,partition"});
  EXPECT_EQ(code, 0) << out_;
}

}  // namespace
}  // namespace clew
