// Runs every command of the tutorial and of your-system.md, which continues in its folder.

#include <gtest/gtest.h>

#include <fstream>
#include <sstream>

#include "harness/io/atomic_file.h"
#include "tests/cli/command.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

// The blocks of commands as one script. It ends at the first command that does not exit as the page
// says: with "# exit 1" behind it, or else with 0.
std::string commands_of(const std::string& page) {
  static const std::string mark = "  # exit ";
  std::istringstream in(page);
  std::string script = "set -e\n";
  bool inside = false;
  for (std::string line; std::getline(in, line);) {
    if (line.starts_with("```")) {
      inside = line == "```sh";
    } else if (inside) {
      const std::size_t exit = line.find(mark);
      if (exit != line.npos)
        line = "code=0; " + line.substr(0, exit) +
               " || code=$?; [ $code = " + line.substr(exit + mark.size()) + " ]";
      script += line + "\n";
    }
  }
  return script;
}

TEST(YourOwn, EveryCommandOfThePageDoesWhatThePageSays) {
  if (!fs::exists("/usr/bin/python3")) GTEST_SKIP() << "there is no python3";
  try {
    run_in_sandbox({}, [] { return 0; });
  } catch (const EnvironmentError& e) { GTEST_SKIP() << e.what(); }
  const TemporaryFolder home;
  fs::create_directories(home.path() / "clew");
  fs::create_symlink(CLEW_BINARY, home.path() / "clew/clew");
  const fs::path docs = fs::path(CLEW_SOURCE_DIR) / "docs/guides";
  const std::string script =
      commands_of(read_file(docs / "tutorial.md") + read_file(docs / "your-system.md"));
  EXPECT_NE(script.find("clew doctor my.toml"), script.npos);
  EXPECT_NE(script.find("clew test my.toml"), script.npos);
  EXPECT_NE(script.find("clew test running.toml"), script.npos);
  std::ofstream(home.path() / "script") << "PATH=~/clew:$PATH\n" << script;
  const CommandResult result = run_command({"/usr/bin/env", "HOME=" + home.path().string(), "bash",
                                            "-x", (home.path() / "script").string()},
                                           Clock::now() + std::chrono::seconds(300), home.path());
  EXPECT_EQ(result.exit_code, 0) << result.out << result.err;
}

}  // namespace
}  // namespace clew
