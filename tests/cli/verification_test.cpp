#include "harness/campaigns/bugs/verification.h"

#include <gtest/gtest.h>

#include "harness/rng.h"

namespace clew {
namespace {

RunRecord ended(RunOutcome outcome) {
  return {.outcome = outcome,
          .exit_code = outcome == RunOutcome::not_started ? 4 : 0,
          .results = Results{}};
}

// The runs after `first` pass.
Verification after(const RecordedRate& rate, const std::vector<RunOutcome>& first) {
  Verification verification(rate, 1);
  for (std::size_t run = 0; verification.wants_run(0); ++run)
    verification.see(run, ended(run < first.size() ? first[run] : RunOutcome::passed), false);
  return verification;
}

TEST(Verification, ABugThatIsStillThereSeldomPasses) {
  Rng rng(1);
  for (const double chance : {0.05, 0.3, 0.6, 0.9}) {
    int passes = 0;
    for (int repetition = 0; repetition < 2000; ++repetition) {
      RecordedRate rate;
      while (rate.rate.hits < 12 && rate.rate.tries < 20) rate.add(rng.chance(chance), {});
      Verification verification(rate, 1);
      while (verification.wants_run(0))
        verification.see(0, ended(RunOutcome::passed), rng.chance(chance));
      passes += verification.exit_code() == 0 ? 1 : 0;
    }
    EXPECT_LE(passes, 20) << chance;
  }
}

TEST(Verification, TheLowerBoundOfTheRateSaysHowManyRunsMustPass) {
  EXPECT_EQ(after({{12, 40}}, {}).sentence(),
            "not seen in 24 runs, where the old build failed 12 of 40");
  EXPECT_EQ(after({{12, 12}}, {}).passed, 4U);
  EXPECT_EQ(after({{0, 12}}, {}).exit_code(), 2);
}

TEST(Verification, RunsWithoutAVerdictAreNoPasses) {
  using enum RunOutcome;
  EXPECT_EQ(after({{12, 40}}, {unknown}).runs(), 25U);
  EXPECT_EQ(after({{12, 40}}, {unknown}).exit_code(), 0);
  EXPECT_EQ(after({{12, 40}}, {unknown, passed, unknown, passed, unknown}).exit_code(), 2);
  EXPECT_EQ(after({{12, 40}}, {overdue}).exit_code(), 2);
  EXPECT_EQ(after({{12, 40}}, {not_started}).exit_code(), 4);
  EXPECT_EQ(after({{12, 40}}, {failed}).answer(), Verification::Answer::other_failure);
}

TEST(Verification, PassesWithoutTheFaultsShowNoFix) {
  EXPECT_EQ(after({{12, 12}, {"kill on log"}}, {}).sentence(),
            "cannot tell: no run applied the fault 'kill on log', which each failure of the old "
            "build had");
}

TEST(Verification, AShortBudgetNamesTheTimeThatIsNeeded) {
  Verification verification({{12, 40}}, 1);
  verification.see(0, ended(RunOutcome::passed), false);
  verification.took = std::chrono::seconds(10);
  EXPECT_EQ(verification.sentence(),
            "cannot tell: the budget ended after 1 of 24 runs; all need about --budget 5m");
}

}  // namespace
}  // namespace clew
