#include "harness/cpu_wait.h"

#include <gtest/gtest.h>

#include <fstream>

#include "harness/error.h"
#include "harness/run/cpu_wait_watch.h"
#include "harness/store/run_journals.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

using namespace std::chrono_literals;

TEST(CpuWait, IsHowMuchLongerThanAskedForAThreadSlept) {
  const TemporaryFolder folder;
  const Deadline zero = Clock::now();
  // By a clock that runs ten times as fast each sleep of 20 ms ends 180 ms late, and more.
  const auto watch =
      watch_cpu_waits([&] { return 10 * (Clock::now() - zero); },
                      [&](const CpuWait& wait) { cpu_wait_journal.append(folder.path(), wait); });
  while (cpu_wait_journal.read(folder.path()).size() < 2 && Clock::now() < zero + 30s)
    sleep_for(10ms, {});
  const std::vector<CpuWait> waits = cpu_wait_journal.read(folder.path());
  ASSERT_GE(waits.size(), 2U);
  EXPECT_GE(waits[0].mean, 180ms);
  EXPECT_GE(waits[0].to - waits[0].from, 1s);
  EXPECT_LE(waits[0].to, waits[1].from);
}

TEST(CpuWait, ALineThatWasCutIsLeftOutAndAWrongOneIsNamed) {
  const TemporaryFolder folder;
  const auto file = folder.path() / "cpu-wait.jsonl";
  EXPECT_TRUE(cpu_wait_journal.read(folder.path()).empty());
  std::ofstream(file) << R"({"from":1,"to":2,"mean":3})"
                      << "\n"
                      << R"({"from":2,)";
  EXPECT_EQ(cpu_wait_journal.read(folder.path()).size(), 1U);
  std::ofstream(file, std::ios::app) << R"("to":3})"
                                     << "\n";
  EXPECT_THROW(cpu_wait_journal.read(folder.path()), UsageError);
}

}  // namespace
}  // namespace clew
