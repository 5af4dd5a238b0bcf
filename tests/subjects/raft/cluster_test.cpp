// The real servers in the lab, found sound and found out by clew's own command line.

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "harness/node/process.h"
#include "tests/harness/lab/inside.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

CommandResult test_raft(std::vector<std::string> options) {
  const TemporaryFolder store;
  std::vector<std::string> words{CLEW_SUBJECTS_BINARY, "test", "raft",
                                 "--store=" + store.path().string()};
  words.insert(words.end(), options.begin(), options.end());
  return run_command(words, Clock::now() + std::chrono::seconds(500));
}

TEST(RaftCluster, HoldsUnderPartitionsKillsAndPauses) {
  CLEW_NEEDS_SANDBOX();
  const CommandResult result =
      test_raft({"--nemesis=partition,kill,pause", "--time-limit=20", "--seed=1"});
  EXPECT_EQ(result.exit_code, 0) << result.out << result.err;
}

TEST(RaftCluster, ALeaderThatReadsAloneIsFoundOut) {
  CLEW_NEEDS_SANDBOX();
  const CommandResult result = test_raft(
      {"--bug=M4", "--nemesis=partition:leader", "--time-limit=5m", "--seed=1", "--fail-fast"});
  EXPECT_EQ(result.exit_code, 1) << result.out << result.err;
  EXPECT_NE(result.out.find("Stale read"), std::string::npos) << result.out;
}

TEST(RaftCluster, MembersThatDifferEndARunThatFailsFastThoughNobodyReads) {
  CLEW_NEEDS_SANDBOX();
  const CommandResult result = test_raft(
      {"--bug=M20", "--mix=0:1:0", "--nemesis=scenario:unanswered", "--seed=1", "--fail-fast"});
  EXPECT_EQ(result.exit_code, 1) << result.out << result.err;
  EXPECT_NE(result.out.find("eplica divergence on "), std::string::npos) << result.out;
  EXPECT_NE(result.out.find("ended at the first violation"), std::string::npos) << result.out;
}

// Mistakes that nothing but a certain order of faults shows.
struct Scene {
  const char* bug;
  const char* scenario;
};
void PrintTo(const Scene& scene, std::ostream* out) { *out << scene.scenario; }

class RaftScenario : public ::testing::TestWithParam<Scene> {};

TEST_P(RaftScenario, FindsTheMistakeThatItIsFor) {
  CLEW_NEEDS_SANDBOX();
  const CommandResult result =
      test_raft({std::string("--bug=") + GetParam().bug, "--seed=1", "--time-limit=5m",
                 std::string("--nemesis=scenario:") + GetParam().scenario, "--fail-fast"});
  EXPECT_EQ(result.exit_code, 1) << result.out << result.err;
}

INSTANTIATE_TEST_SUITE_P(Raft, RaftScenario,
                         ::testing::Values(Scene{"M23", "lone-leader-shrinks"},
                                           Scene{"M24", "handed-over"}, Scene{"M1", "old-entries"},
                                           Scene{"M5", "bare-majority"}, Scene{"M19", "unanswered"},
                                           Scene{"M17", "successor-cut"}),
                         [](const auto& each) { return std::string(each.param.bug); });

}  // namespace
}  // namespace clew
