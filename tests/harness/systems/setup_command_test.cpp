#include "harness/systems/setup_command.h"

#include <gtest/gtest.h>

#include "harness/node/process.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

TEST(SetupCommand, RunsOnceAndAnewIfItWasInterrupted) {
  const TemporaryFolder folder;
  const std::string data = folder.path() / "my data";
  std::filesystem::create_directory(data);
  const auto start = [&](const std::string& setup) {
    return run_command(after_setup({"sh", "-c", setup, data}, {"ls", data}, data),
                       Clock::now() + std::chrono::seconds(30))
        .out;
  };
  EXPECT_EQ(start(R"(mkdir "$0/half"; kill -9 $PPID)"), "");
  EXPECT_EQ(start(R"(mkdir "$0/whole")"), "whole\n");
  EXPECT_EQ(start(R"(mkdir "$0/again")"), "whole\n");
}

}  // namespace
}  // namespace clew
