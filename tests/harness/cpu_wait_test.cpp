#include "harness/cpu_wait.h"

#include <gtest/gtest.h>

#include <fstream>

#include "harness/error.h"
#include "harness/run/cpu_wait_watch.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

using namespace std::chrono_literals;

TEST(CpuWait, IsHowMuchLongerThanAskedForAThreadSlept) {
  const TemporaryFolder folder;
  const auto file = folder.path() / "cpu-wait.jsonl";
  const Deadline zero = Clock::now();
  // By a clock that runs ten times as fast each sleep of 20 ms ends 180 ms late, and more.
  const CpuWaitWatch watch(file, [&] { return 10 * (Clock::now() - zero); });
  while (read_cpu_waits(file).size() < 2 && Clock::now() < zero + 30s) sleep_for(10ms, {});
  const std::vector<CpuWait> waits = read_cpu_waits(file);
  ASSERT_GE(waits.size(), 2U);
  EXPECT_GE(waits[0].mean, 180ms);
  EXPECT_GE(waits[0].to - waits[0].from, 1s);
  EXPECT_LE(waits[0].to, waits[1].from);
}

TEST(CpuWait, ALineThatWasCutIsLeftOutAndAWrongOneIsNamed) {
  const TemporaryFolder folder;
  const auto file = folder.path() / "cpu-wait.jsonl";
  EXPECT_TRUE(read_cpu_waits(file).empty());
  std::ofstream(file) << R"({"from":1,"to":2,"mean":3})"
                      << "\n"
                      << R"({"from":2,)";
  EXPECT_EQ(read_cpu_waits(file).size(), 1U);
  std::ofstream(file, std::ios::app) << R"("to":3})"
                                     << "\n";
  EXPECT_THROW(read_cpu_waits(file), UsageError);
}

}  // namespace
}  // namespace clew
