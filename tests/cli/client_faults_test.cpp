// Faults of clients on a real etcd, seen in the history. Skipped where there is no lab or no etcd.

#include <gtest/gtest.h>

#include <fstream>
#include <map>

#include "harness/io/history_file.h"
#include "harness/io/regular_file.h"
#include "harness/systems/large_value.h"
#include "tests/cli/command.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

class ClientFaults : public ::testing::Test {
 protected:
  // Three nodes with three clients each, the fault at those of n2 for two seconds.
  CommandResult run(const std::string& fault, const std::string& target = "n2") {
    std::ofstream(folder_.path() / "faults.toml")
        << "[[fault]]\nfault = '" << fault << "'\ntarget = '" << target
        << "'\nat = '1s'\nlasts = '2s'\n";
    return testing::clew({"test", "etcd", "-q", "--verbose", "--nodes=3", "--time-limit=4",
                          "--schedule=faults.toml"},
                         folder_.path());
  }

  std::vector<Op> history() const {
    return read_history_file(folder_.path() / "store/latest/history.jsonl").ops;
  }

  TemporaryFolder folder_;
};

TEST_F(ClientFaults, OnlyTheClientsOfTheNamedNodeStandStill) {
  if (const std::string why = testing::missing_for_clusters(); !why.empty()) GTEST_SKIP() << why;
  const CommandResult result = run("client-pause");
  ASSERT_EQ(result.exit_code, 0) << result.out << result.err;
  std::map<std::string, int> asked;
  bool in_force = false;
  for (const Op& op : history()) {
    if (op.process == nemesis_process) in_force = op.value.find("state")->as_text() != "healed";
    if (in_force && op.kind == Kind::invoke) ++asked[op.node];
  }
  EXPECT_GT(asked["n1"], 30);
  EXPECT_GT(asked["n3"], 30);
  EXPECT_LT(asked["n2"], asked["n1"] / 4) << "they wake a moment before the history tells so";
}

TEST_F(ClientFaults, APauseWhoseEndNeverComesEndsWithTheLoad) {
  if (const std::string why = testing::missing_for_clusters(); !why.empty()) GTEST_SKIP() << why;
  std::ofstream(folder_.path() / "faults.toml") << R"(fault = [
{fault = "client-pause", target = "n1", at = "1s", until = {log = "no server logs this"}}])";
  const CommandResult result = testing::clew(
      {"test", "etcd", "-q", "--verbose", "--nodes=1", "--time-limit=2", "--schedule=faults.toml"},
      folder_.path());
  EXPECT_EQ(result.exit_code, 0) << result.out << result.err;
  EXPECT_NE(result.out.find("client-pause 1 of 1"), std::string::npos) << result.out;
}

TEST_F(ClientFaults, NodesMayBeNamedByTheirRoles) {
  if (const std::string why = testing::missing_for_clusters(); !why.empty()) GTEST_SKIP() << why;
  const CommandResult result = run("client-pause", "leader+follower");
  ASSERT_EQ(result.exit_code, 0) << result.out << result.err;
  const std::string journal = read_regular_file(folder_.path() / "store/latest/schedule.jsonl");
  EXPECT_NE(journal.find(" of 6 clients are paused"), std::string::npos) << journal;
}

TEST_F(ClientFaults, TheClientsOfTheNamedNodeWriteOneValueEachOfTheLargestSize) {
  if (const std::string why = testing::missing_for_clusters(); !why.empty()) GTEST_SKIP() << why;
  const CommandResult result = run("large-values");
  ASSERT_EQ(result.exit_code, 0) << result.out << result.err;
  std::map<std::string, int> largest;
  for (const Op& op : history())
    if (op.kind == Kind::invoke && is_large_value(op.value) &&
        op.value.as_text().ends_with(" of 750000 bytes"))
      ++largest[op.node];
  EXPECT_EQ(largest, (std::map<std::string, int>{{"n2", 3}}));
  EXPECT_NE(result.out.find("large-values 1 of 1"), std::string::npos) << result.out;
}

}  // namespace
}  // namespace clew
