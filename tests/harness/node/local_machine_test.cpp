#include "harness/node/local_machine.h"

#include <gtest/gtest.h>

#include <csignal>

#include "harness/error.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

Deadline after_a_short_program() { return Clock::now() + std::chrono::seconds(30); }

// PostgreSQL asks this of the id in its lock file.
TEST(LocalMachineRestart, TheIdOfTheOldProcessIsFreeBeforeTheNewOneStarts) {
  const TemporaryFolder node;
  std::vector<pid_t> ids;
  const auto spawn = [&](const SpawnOptions& options) {
    for (const pid_t old : ids) EXPECT_EQ(::kill(old, 0), -1);
    auto process = std::make_shared<const Process>(options);
    ids.push_back(process->pid());
    return process;
  };
  LocalMachine machine({.folder = node.path(), .spawn = spawn});
  for (int start = 0; start < 2; ++start) {
    machine.start("", {.argv = {"/bin/true"}});
    ASSERT_TRUE(machine.await("", Life::gone, after_a_short_program()));
  }
  EXPECT_EQ(ids.size(), 2U);
}

TEST(LocalMachineRestart, CanBeRepeatedAfterItHasFailed) {
  const TemporaryFolder node;
  LocalMachine machine({.folder = node.path()});
  machine.start("", {.argv = {"/bin/true"}});
  ASSERT_TRUE(machine.await("", Life::gone, after_a_short_program()));
  EXPECT_THROW(machine.start("", {.argv = {node.path() / "missing"}}), EnvironmentError);
  EXPECT_NE(machine.status("").life, Life::running);
  machine.start("", {.argv = {"/bin/sleep", "1000"}});
  EXPECT_EQ(machine.status("").life, Life::running);
}

}  // namespace
}  // namespace clew
