// Transactions on real servers. tests/bench/transactions.py has the longer runs.

#include <gtest/gtest.h>

#include "harness/io/atomic_file.h"
#include "tests/cli/command.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

constexpr const char* postgres_example =
    CLEW_SOURCE_DIR "/harness/systems/described/example/postgres.toml";

void expect_transactions(std::vector<std::string> words, int exit_code) {
  if (const std::string why = testing::missing_for_clusters(); !why.empty()) GTEST_SKIP() << why;
  const TemporaryFolder folder;
  words.insert(words.begin(), {"test", "-q", "--nemesis=none"});
  const CommandResult result = testing::clew(words, folder.path());
  if (result.exit_code == 4 && result.err.find("cannot fetch ") != std::string::npos)
    GTEST_SKIP() << result.err;
  EXPECT_EQ(result.exit_code, exit_code) << result.out << result.err;
}

TEST(TransactionRuns, ConsulIsStrictSerializable) {
  expect_transactions({"consul", "--nodes=1", "--workload=list-append", "--time-limit=2"}, 0);
}

TEST(TransactionRuns, LockRowsMakeMariadbStrictSerializable) {
  expect_transactions({"galera", "--nodes=1", "--workload=rw-register", "--time-limit=2"}, 0);
}

// A server that loads its tables before it joins can miss the state that it then waits for.
TEST(TransactionRuns, TheFirstGaleraServerJoinsBeforeItLoadsItsTables) {
  if (const std::string why = testing::missing_for_clusters(); !why.empty()) GTEST_SKIP() << why;
  const TemporaryFolder folder;
  const CommandResult result = testing::clew(
      {"test", "galera", "-q", "--nemesis=none", "--nodes=1", "--time-limit=1"}, folder.path());
  if (result.err.find("cannot fetch ") != std::string::npos) GTEST_SKIP() << result.err;
  ASSERT_EQ(result.exit_code, 0) << result.out << result.err;
  EXPECT_NE(read_file(folder.path() / "store/latest/nodes/n1/log").find("joiner -> initializing"),
            std::string::npos);
}

// It ends at the first violation, which takes a few dozen transactions.
TEST(TransactionRuns, RepeatableReadOfMariadbIsNotSnapshotIsolation) {
  expect_transactions(
      {"galera", "--nodes=1", "--workload=list-append", "--transactions=plain",
       "--isolation=snapshot-isolation", "--concurrency=9", "--keys=3", "--rate=0", "--fail-fast"},
      1);
}

TEST(TransactionRuns, PostgresHasTheLevelThatItsTomlFileDeclares) {
  if (run_command({"/usr/bin/python3", "-c", "import psycopg2"},
                  Clock::now() + std::chrono::minutes(1))
          .exit_code != 0)
    GTEST_SKIP() << "apt-get install python3-psycopg2";
  expect_transactions({postgres_example, "--workload=list-append", "--level=read-committed",
                       "--expect=promised", "--concurrency=6", "--time-limit=2"},
                      0);
}

}  // namespace
}  // namespace clew
