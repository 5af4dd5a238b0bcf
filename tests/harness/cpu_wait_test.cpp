#include "harness/cpu_wait.h"

#include <gtest/gtest.h>
#include <sched.h>
#include <unistd.h>

#include <fstream>

#include "harness/error.h"
#include "harness/run/cpu_wait_watch.h"
#include "harness/run/scheduler_times.h"
#include "harness/store/run_journals.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

using namespace std::chrono_literals;

TEST(CpuWait, IsHowMuchLongerThanAskedForAThreadSlept) {
  const TemporaryFolder folder;
  const Deadline zero = Clock::now();
  // By a clock that runs ten times as fast each sleep of 20 ms ends 180 ms late, and more.
  const auto watch = watch_cpu_waits(
      nullptr, [&] { return 10 * (Clock::now() - zero); },
      [&](const CpuWait& wait) { cpu_wait_journal.append(folder.path(), wait); });
  while (cpu_wait_journal.read(folder.path()).size() < 2 && Clock::now() < zero + 30s)
    sleep_for(10ms, {});
  const std::vector<CpuWait> waits = cpu_wait_journal.read(folder.path());
  ASSERT_GE(waits.size(), 2U);
  EXPECT_GE(waits[0].mean, 180ms);
  EXPECT_GE(waits[0].to - waits[0].from, 1s);
  EXPECT_LE(waits[0].to, waits[1].from);
}

TEST(CpuWait, AServerIsStarvedIfItWaitsMuchAndRunsLittle) {
  const auto of_n2 = [](Nanos waited, Nanos ran) {
    return std::vector<CpuWait>{{.from = 0s, .to = 7s, .node = "n2", .waited = waited, .ran = ran}};
  };
  EXPECT_TRUE(was_starved(of_n2(6s, 1s), "n2", 0s, 10s));
  EXPECT_TRUE(was_starved(of_n2(6s, 1s), "", 0s, 10s));
  EXPECT_FALSE(was_starved(of_n2(6s, 1s), "n1", 0s, 10s));
  EXPECT_FALSE(was_starved(of_n2(6s, 1s), "n2", 0s, 20s)) << "it had time enough after that";
  EXPECT_FALSE(was_starved(of_n2(1s, 1s), "n2", 0s, 10s));
  EXPECT_TRUE(was_starved(of_n2(3s, 200ms), "n2", 0s, 10s));
  EXPECT_FALSE(was_starved(of_n2(3s, 1s), "n2", 0s, 10s));
  EXPECT_FALSE(was_starved(of_n2(1s, 10ms), "n2", 0s, 10s)) << "it had little to do";
  EXPECT_FALSE(was_starved(of_n2(21s, 7s), "n2", 0s, 10s)) << "its threads wait for each other";
  const CpuWait of_all{0s, 4s, overload_wait};
  EXPECT_TRUE(was_starved({of_all}, "n1", 0s, 7s));
  EXPECT_FALSE(was_starved({of_all, of_all}, "n1", 0s, 10s));
}

TEST(CpuWait, ThreadsThatShareAProcessorWaitForIt) {
  const std::vector<pid_t> self{::getpid()};
  SchedulerTimes times;
  times.take(self);
  cpu_set_t one{};
  CPU_SET(static_cast<std::size_t>(::sched_getcpu()), &one);
  std::vector<std::jthread> spinners(3);
  for (std::jthread& it : spinners)
    it = std::jthread([&](const std::stop_token& stop) {
      ::sched_setaffinity(0, sizeof one, &one);
      while (!stop.stop_requested()) {}
    });
  SchedulerTimes::Times sums;
  for (const Deadline end = Clock::now() + 30s; sums.ran < 100ms && Clock::now() < end;) {
    sleep_for(50ms, {});
    const auto [ran, waited] = times.take(self);
    sums = {sums.ran + ran, sums.waited + waited};
  }
  EXPECT_GE(sums.ran, 100ms);
  EXPECT_GT(sums.waited, sums.ran / 2);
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
