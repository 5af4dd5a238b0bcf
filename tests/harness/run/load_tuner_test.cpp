#include <gtest/gtest.h>

#include "harness/run/load_controller.h"
#include "harness/store/coverage_file.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

using namespace std::chrono_literals;

class LoadTunerTest : public ::testing::Test {
 protected:
  void begin(Nanos idle_write) {
    spec_.time_limit = 60s;
    tuner_.emplace(spec_, std::vector<Verb>{})
        .start(5, Baseline{.write = "write", .latency = idle_write},
               [this](const FittedLoad& load) { applied_ = load; });
  }
  // A little over a second, with 100 writes on each of `nodes`.
  void sample(Kind kind, Nanos latency, const std::vector<std::string>& nodes = {"n1"}) {
    for (const Nanos end = now_ + 1010ms; now_ < end; now_ += 10ms)
      for (const std::string& node : nodes) write(node, kind, latency);
  }
  void write(const std::string& node, Kind kind, Nanos latency) {
    Op op{.time = now_ - latency, .f = "write"};
    op.node = node;
    tuner_->see(op, {.time = now_, .kind = kind});
  }

  RunSpec spec_{.concurrency = 20,
                .rate = 1000,
                .tunable = {.op_timeout = true, .rate = true, .clients = true}};
  std::optional<LoadController> tuner_;
  FittedLoad applied_;
  Nanos now_ = 1s;
};

TEST_F(LoadTunerTest, AQuickSystemKeepsTheDefaultsEvenAfterAColdStart) {
  begin(5ms);
  sample(Kind::ok, 150ms);
  EXPECT_TRUE(tuner_->is_fitting(now_));
  sample(Kind::ok, 10ms);
  EXPECT_FALSE(tuner_->is_fitting(now_));
  for (int i = 0; i < 3; ++i) sample(Kind::info, 200ms);
  EXPECT_FALSE(tuner_->fitted());
  EXPECT_EQ(applied_, (FittedLoad{.op_timeout = 2s, .rate = 1000, .clients = 20}));
}

TEST_F(LoadTunerTest, AnIdleLatencyRaisesOnlyTheTimeouts) {
  begin(300ms);
  for (int i = 0; i < 3; ++i) sample(Kind::ok, 400ms);
  EXPECT_EQ(applied_.least_timeout, 1200ms);
  EXPECT_EQ(applied_.op_timeout, 3600ms);
  EXPECT_EQ(applied_.rate, 1000);
}

TEST_F(LoadTunerTest, QueuedWritesHalveTheRate) {
  begin(5ms);
  for (int i = 0; i < 2; ++i) sample(Kind::ok, 150ms);
  EXPECT_NEAR(applied_.rate, 50, 5);
  EXPECT_EQ(applied_.clients, 20);
}

TEST_F(LoadTunerTest, AQueueThatBuildsUpHoldsTheFaultsBackAndLowersTheRate) {
  begin(100ms);
  for (Nanos latency = 100ms; now_ < 2s; now_ += 100ms, latency += 30ms)
    write("n1", Kind::ok, latency);
  EXPECT_TRUE(tuner_->is_fitting(now_));
  sample(Kind::info, 400ms);
  EXPECT_LT(applied_.rate, 100);
}

TEST_F(LoadTunerTest, ALowerRateStaysIfTheQueueGrewEvenSo) {
  begin(5ms);
  for (int i = 0; i < 2; ++i) sample(Kind::ok, 150ms);
  for (int i = 0; i < 9; ++i) sample(Kind::ok, 600ms);
  EXPECT_LT(applied_.rate, 100);
}

TEST_F(LoadTunerTest, ALowerRateThatDoesNotHelpIsTakenBack) {
  begin(5ms);
  for (int i = 0; i < 9; ++i) sample(Kind::ok, 150ms);
  EXPECT_EQ(applied_.rate, 1000);
  EXPECT_FALSE(tuner_->is_fitting(now_));
}

TEST_F(LoadTunerTest, TimeoutsChangeAllThatTheUserLeftOpen) {
  begin(5ms);
  sample(Kind::info, 180ms);
  EXPECT_EQ(applied_.least_timeout, 360ms);
  EXPECT_LT(applied_.rate, 60);
  EXPECT_EQ(applied_.clients, 10);

  spec_.tunable = {};
  begin(5ms);
  for (int i = 0; i < 6; ++i) sample(Kind::info, 1500ms);
  applied_.why.clear();
  EXPECT_EQ(applied_,
            (FittedLoad{.op_timeout = 2s, .least_timeout = 2s, .rate = 1000, .clients = 20}));
}

TEST_F(LoadTunerTest, FollowersThatNeverRespondAreNoOverload) {
  begin(5ms);
  for (; now_ < 5s; now_ += 10ms) {
    write("n1", Kind::ok, 5ms);
    for (const char* follower : {"n2", "n3"}) write(follower, Kind::info, 200ms);
  }
  EXPECT_FALSE(tuner_->fitted());
}

TEST_F(LoadTunerTest, AStallAfterAFaultKeepsItsLoad) {
  begin(5ms);
  write("n1", Kind::ok, 5ms);
  tuner_->see(FaultRecord{.applied = now_});
  for (int i = 0; i < 5; ++i) sample(Kind::info, 200ms);
  EXPECT_FALSE(tuner_->fitted());
}

TEST_F(LoadTunerTest, AnOverloadFromBeforeTheFirstFaultIsStillRelieved) {
  begin(100ms);
  for (; now_ < 1700ms; now_ += 10ms) write("n1", Kind::ok, 500ms);
  EXPECT_EQ(applied_.rate, 1000);
  tuner_->see(FaultRecord{.applied = now_});
  for (int i = 0; i < 2; ++i) sample(Kind::info, 400ms);
  EXPECT_LT(applied_.rate, 100);
}

TEST_F(LoadTunerTest, AReplayHasTheRecordedLoadThroughout) {
  begin(5ms);
  sample(Kind::info, 180ms);
  const FittedLoad recorded = applied_;
  const TemporaryFolder folder;
  write_coverage_file(folder.path(), {.load = tuner_->fitted()});
  spec_.fitted_load = read_coverage_file(folder.path()).load;
  applied_ = {};
  begin(400ms);
  for (int i = 0; i < 3; ++i) sample(Kind::info, 360ms);
  EXPECT_EQ(applied_, recorded);
}

}  // namespace
}  // namespace clew
