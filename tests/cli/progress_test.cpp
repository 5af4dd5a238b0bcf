#include "harness/cli/status/progress.h"

#include <gtest/gtest.h>

#include <regex>
#include <sstream>

namespace clew {
namespace {

// The lines that a terminal shows in the end.
std::vector<std::string> screen_after(const std::string& output) {
  const std::regex erase("^\x1b\\[(\\d+)A\x1b\\[J");
  std::vector<std::string> screen;
  std::istringstream lines(output);
  for (std::string line; std::getline(lines, line);) {
    if (std::smatch up; std::regex_search(line, up, erase)) {
      screen.resize(screen.size() - std::stoul(up[1]));
      line = up.suffix();
    }
    if (!line.empty()) screen.push_back(line);
  }
  return screen;
}

TEST(Progress, OnATerminalOnlyTheEventsRemain) {
  using std::chrono::seconds;
  ::testing::internal::CaptureStderr();
  Progress progress(ProgressStyle::terminal, seconds(10), "etcd", [] {
    return Snapshot{.phase = "load",
                    .elapsed = seconds(30),
                    .limit = seconds(60),
                    .ok = 60,
                    .faults = std::string(500, 'f')};
  });
  progress.event("kill n1");
  progress.event("restart n1");
  progress.finish();
  const std::string output = ::testing::internal::GetCapturedStderr();
  EXPECT_NE(output.find("[############............]\nops 60  2/s"), std::string::npos) << output;
  // A line that wraps would be erased only in part.
  EXPECT_EQ(output.find(std::string(80, 'f')), std::string::npos);
  const std::vector<std::string> screen = screen_after(output);
  ASSERT_EQ(screen.size(), 2U) << output;
  EXPECT_TRUE(screen[0].ends_with("kill n1"));
  EXPECT_TRUE(screen[1].ends_with("restart n1"));
}

}  // namespace
}  // namespace clew
