#include "harness/cli/run_loop.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <latch>
#include <thread>
#include <vector>

#include "harness/error.h"
#include "harness/util/exit_codes.h"

namespace clew {
namespace {

using Turn = std::optional<RunLoop::Turn>;

Turn turn_that(
    const std::function<void()>& runs, const std::function<void()>& learns = [] {}) {
  return RunLoop::Turn{[runs] { return runs(), RunRecord{}; },
                       [learns](const RunRecord& /*run*/) { learns(); }};
}

int wait_for_ever() {
  for (;;) ::pause();
}

TEST(RunLoop, JobsRunSideBySide) {
  std::latch all_running(3);
  int begun = 0, ended = 0;
  RunLoop().run({.jobs = 3}, [&] {
    return begun++ < 3 ? turn_that([&] { all_running.arrive_and_wait(); }, [&] { ++ended; })
                       : Turn();
  });
  EXPECT_EQ(ended, 3);
}

TEST(RunLoop, AnIdleJobWaitsForWhatTheRunOfAnotherBrings) {
  std::latch both_running(2);
  int wanted = 1, begun = 0;
  RunLoop().run({.jobs = 2}, [&] {
    if (begun == wanted) return Turn();
    return begun++ == 0 ? turn_that([] {}, [&] { wanted = 3; })
                        : turn_that([&] { both_running.arrive_and_wait(); });
  });
  EXPECT_EQ(begun, 3);
}

TEST(RunLoop, AnErrorOfOneJobEndsAllAndIsPassedOn) {
  int turns = 0;
  const auto planner = [&] {
    return ++turns == 5 ? throw UsageError("refused") : turn_that([] {});
  };
  EXPECT_THROW(RunLoop().run({.jobs = 2}, planner), UsageError);
  EXPECT_EQ(turns, 5);
}

TEST(RunLoop, NoTurnBeginsAfterTheEndButThoseThatSaveResults) {
  RunLoop loop(Clock::now());
  int turns = 0;
  const auto planner = [&] { return ++turns < 2 ? turn_that([] {}) : Turn(); };
  loop.run({.end = loop.end_of_budget()}, planner);
  EXPECT_EQ(turns, 0);
  loop.run({.end = loop.end_of_budget(), .saves_results = true}, planner);
  EXPECT_EQ(turns, 2);
  EXPECT_FALSE(loop.has_time_for(Nanos{1}));
}

TEST(RunLoop, ASignalReachesTheRunAndEndsTheLoop) {
  RunLoop loop;
  std::vector<std::optional<int>> codes;
  loop.run({}, [&] {
    return turn_that([&] {
      codes.push_back(
          loop.in_child([] { return ::kill(::getppid(), SIGTERM) + wait_for_ever(); }, never));
    });
  });
  EXPECT_EQ(codes, std::vector<std::optional<int>>{exit_sigterm});
  EXPECT_EQ(loop.interrupt(), exit_sigterm);
}

TEST(RunLoop, TheTwoSigtermsOfTimeoutCountAsOne) {
  const RunLoop loop;
  for (const int number : {SIGTERM, SIGTERM, SIGUSR1}) {  // The last shows that both are handled.
    ::kill(::getpid(), number);
    for (sigset_t pending{}; ::sigpending(&pending) == 0 && sigismember(&pending, number) == 1;)
      std::this_thread::yield();
  }
  EXPECT_EQ(loop.interrupt(), exit_sigterm);
  EXPECT_FALSE(loop.abandon().stop_requested());
}

TEST(RunLoop, TheTwoSigintsOfTimeoutCountAsOne) {
  const RunLoop loop;
  for (const int number : {SIGINT, SIGINT, SIGUSR1}) {
    ::kill(::getpid(), number);
    for (sigset_t pending{}; ::sigpending(&pending) == 0 && sigismember(&pending, number) == 1;)
      std::this_thread::yield();
  }
  EXPECT_EQ(loop.interrupt(), exit_sigint);
  EXPECT_FALSE(loop.abandon().stop_requested());
}

TEST(RunLoop, ALaterSigintCountsAgain) {
  const RunLoop loop;
  ::kill(::getpid(), SIGINT);
  ASSERT_FALSE(sleep_for(std::chrono::minutes(1), loop.stop()));
  std::this_thread::sleep_for(std::chrono::milliseconds(400));
  ::kill(::getpid(), SIGINT);
  EXPECT_FALSE(sleep_for(std::chrono::minutes(1), loop.abandon()));
}

TEST(RunLoop, ARunThatCrashesOrHangsCostsOnlyItself) {
  RunLoop loop;
  EXPECT_EQ(loop.in_child([] { return ::raise(SIGKILL); }, never), exit_internal);
  EXPECT_EQ(loop.in_child([]() -> int { throw UsageError("refused"); }, never), exit_usage);
  EXPECT_EQ(loop.in_child(wait_for_ever, Nanos{0}), std::nullopt);
  const auto deaf = [] { return ::signal(SIGINT, SIG_IGN), wait_for_ever(); };
  EXPECT_EQ(loop.in_child(deaf, Nanos{0}, Nanos{0}), std::nullopt);
  EXPECT_EQ(loop.in_child([] { return exit_violation; }, never), exit_violation);
  EXPECT_EQ(loop.interrupt(), 0);
}

}  // namespace
}  // namespace clew
