// The check of Raft messages on a real etcd.

#include <gtest/gtest.h>

#include "harness/checks/raft_messages/record.h"
#include "harness/io/atomic_file.h"
#include "harness/node/disk/fuse_disk.h"
#include "tests/cli/command.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

class RaftMessages : public ::testing::Test {
 protected:
  void SetUp() override {
    if (const std::string why = testing::missing_for_clusters() + FuseDisk::why_not(); !why.empty())
      GTEST_SKIP() << why;
  }
  CommandResult run(std::vector<std::string> words) const {
    words.insert(words.begin(), {"test", "etcd", "-q", "--nodes=3", "--raft-messages=on"});
    return testing::clew(words, folder_.path());
  }
  RaftCheck recorded() const { return raft_journal.read(folder_.path() / "store/latest").at(0); }

  TemporaryFolder folder_;
};

TEST_F(RaftMessages, OfACorrectEtcdAreAllDecodedAndFollowTheRules) {
  const CommandResult result =
      run({"--nemesis=power-loss:leader", "--nemesis-interval=2s", "--time-limit=6"});
  EXPECT_EQ(result.exit_code, 0) << result.out << result.err;
  EXPECT_EQ(recorded().library, "etcd-io/raft");
  EXPECT_EQ(recorded().why_incomplete, "");
  EXPECT_GT(recorded().elections, 1U);
}

TEST_F(RaftMessages, ShowAClusterWithoutFsyncsInTheRunAndItsLaterCheck) {
  write_file_atomically(folder_.path() / "crash.toml", R"(fault = [
{fault = "power-loss", target = "all", on = {ack = "write", count = 50}, lasts = "100ms"}])");
  for (const CommandResult& result :
       {run({"--node-arg=--unsafe-no-fsync", "--schedule=crash.toml", "--time-limit=30",
             "--fail-fast", "--json"}),
        testing::clew({"check", "store/latest", "--json"}, folder_.path())}) {
    EXPECT_EQ(result.exit_code, 1) << result.out << result.err;
    ASSERT_TRUE(recorded().violation) << result.out << result.err;
    EXPECT_NE(result.out.find(recorded().violation->text), std::string::npos) << result.out;
  }
}

}  // namespace
}  // namespace clew
