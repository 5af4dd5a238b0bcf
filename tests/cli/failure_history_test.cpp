// Whether a failure is new, known or returned, against the runs of a store.

#include "harness/campaigns/batch/failure_history.h"

#include <gtest/gtest.h>

#include <fstream>

#include "reports/results/fingerprint.h"
#include "tests/support/damaged_runs.h"
#include "tests/support/sample_results.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

const std::string failure = "etcd:register:cas-register:stale-read:partition";

class FailureHistoryTest : public ::testing::Test {
 protected:
  // A run of that day in the store.
  void ran(const std::string& day, Results results, const std::string& options = "",
           const std::string& faults = "partition,kill:leader,pause") {
    const fs::path folder = job_ / (day + "T031500.120Z");
    fs::create_directories(folder);
    results.options = options;
    results.nemesis = faults;
    std::ofstream(folder / "results.json") << results_to_json(results);
  }
  // What `failure` is on the last day of the month, for runs with `window` seeds.
  Novelty now(std::size_t window = 1) const {
    FailureHistory failure_history("20260228T000000.000Z");
    return failure_history.novelty(job_, samples::invalid(), failure, window);
  }

  TemporaryFolder folder_;
  fs::path job_ = folder_.path() / "store/etcd-register";
};

TEST_F(FailureHistoryTest, AFailureThatNoEarlierRunHadIsNew) {
  EXPECT_EQ(now(), Novelty::fresh);
  ran("20260214", samples::valid());
  ran("20260215", samples::unknown());
  EXPECT_EQ(now(), Novelty::fresh);
  ran("20260228", samples::invalid());  // Of this matrix, not before it.
  EXPECT_EQ(now(), Novelty::fresh);
}

TEST_F(FailureHistoryTest, OneOfTheLastRunsIsKnown) {
  ran("20260213", samples::valid());
  ran("20260214", samples::invalid());
  EXPECT_EQ(now(), Novelty::known);
}

TEST_F(FailureHistoryTest, OneThatHadGoneIsReturned) {
  ran("20260214", samples::invalid());
  ran("20260215", samples::valid());
  EXPECT_EQ(now(), Novelty::returned);
  EXPECT_EQ(now(2), Novelty::known) << "of two seeds a night one may pass";
  ran("20260216", samples::valid());
  EXPECT_EQ(now(2), Novelty::returned);
}

TEST_F(FailureHistoryTest, RunsWithOtherOptionsSayNothingOfThisOne) {
  ran("20260214", samples::invalid(), "--serializable");
  EXPECT_EQ(now(), Novelty::fresh) << "its stale reads were asked for";
  ran("20260215", samples::invalid());
  ran("20260216", samples::valid(), "--serializable");
  EXPECT_EQ(now(), Novelty::known) << "it is not gone because another test passed";
}

TEST_F(FailureHistoryTest, RunsUnderOtherFaultsNeitherHideNorEndIt) {
  ran("20260214", samples::invalid());
  ran("20260215", samples::valid(), "", "kill");
  EXPECT_EQ(now(), Novelty::known);
  fs::remove_all(job_);
  ran("20260214", samples::invalid(), "", "kill");
  ran("20260215", samples::valid());
  EXPECT_EQ(now(), Novelty::known) << "seen, though under other faults";
}

TEST_F(FailureHistoryTest, WhatCannotBeReadIsLeftOutAndNamed) {
  const auto damaged = testing::leave_damaged_runs(job_);
  ran("20260214", samples::invalid());
  fs::create_directories(job_ / "20260216T000000.000Z");  // One without results.
  fs::create_directory_symlink("20260214T031500.120Z", job_ / "latest");
  FailureHistory history("20260228T000000.000Z");
  EXPECT_EQ(history.novelty(job_, samples::invalid(), failure, 1), Novelty::known);
  ASSERT_EQ(history.left_out().size(), damaged.size());
  for (std::size_t i = 0; i < damaged.size(); ++i) {
    const std::string& said = history.left_out()[damaged.size() - 1 - i];
    EXPECT_NE(said.find(damaged[i]), std::string::npos) << said;
  }
}

TEST_F(FailureHistoryTest, TheSameCauseInAnotherFormIsKnown) {
  Results earlier = samples::invalid();
  for (Counterexample& shown : earlier.verdicts.at(0).counterexamples)
    shown.anomaly = "non-monotonic-read";
  ran("20260214", earlier);
  EXPECT_EQ(now(), Novelty::known);
}

}  // namespace
}  // namespace clew
