// When the rounds of a run come, and what is checked between them.

#include "harness/run/steering.h"

#include <gtest/gtest.h>

#include "harness/fault_state/round_step.h"
#include "nemesis/executor/journal.h"
#include "nemesis/schedule/recovery_check.h"
#include "tests/support/fake_run.h"
#include "tests/support/loopback_cluster.h"
#include "tests/support/sleepers.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

using namespace std::chrono_literals;

// The test plays the clients, which read and write through each of the nodes that it names.
class SteeringTest : public ::testing::Test, Asker {
 protected:
  using Nodes = std::vector<std::string>;

  void SetUp() override {
    system_.start_all(cluster_);
    for (const std::string& node : all_) system_.claim(node, "n1", 1);
  }
  void TearDown() override { steering_.reset(); }

  void add_rounds(int first, int last, Nanos apart = {}) {
    for (int number = first; number <= last; ++number)
      spec_.schedule.push_back({.id = "lull#" + std::to_string(number) + "/pause",
                                .fault = "client-pause",
                                .target = "all",
                                .planned = number * apart,
                                .planned_heal = number * apart + 100ms});
  }

  void start() {
    steering_.reset();
    run_.began = Clock::now();
    last_write_ = -1ns;
    feedback_.emplace(run_, spec_);
    feedback_->service.add(Roster{all_, all_});
    faults_.emplace(Arena{.cluster = cluster_, .system = system_, .asker = this}, journal_,
                    run_.clock(), spec_.seed,
                    [this](const FaultRecord& fault) { feedback_->service.see(fault); });
    steering_.emplace(
        run_, spec_, *faults_, *feedback_, [](const auto&, const auto&) {},
        Steering::Findings{crashes_, [] {}, [] { return false; }}, RoundPlayer::Waits{});
    steering_->start();
  }

  // Returns whether `is_done` came to hold in time.
  bool serve(const Nodes& nodes, Nanos time, const std::function<bool()>& is_done) {
    for (const Nanos end = run_.now() + time; run_.now() < end; std::this_thread::sleep_for(10ms)) {
      if (is_done()) return true;
      for (const std::string& node : nodes)
        for (const char* f : {"read", "write"})
          feedback_->service.see(Op{.time = last_write_ = run_.now(),
                                    .process = 0,
                                    .kind = Kind::ok,
                                    .f = f,
                                    .node = node});
    }
    return false;
  }
  bool ends_while(const Nodes& serving, Nanos time = 60s) {
    return serve(serving, time, [this] { return steering_->ends_load(); });
  }
  bool strikes_while(const Nodes& serving, int round, Nanos time = 60s) {
    return serve(serving, time, [=, this] { return applied(round) != never; });
  }

  Nanos applied(int round) const {
    for (const FaultRecord& step : faults_->records())
      if (round_of(step) == "lull#" + std::to_string(round)) return step.applied;
    return never;
  }
  std::set<std::string> checked_rounds() const {
    std::set<std::string> checked;
    const std::vector<FaultRecord> steps = faults_->records();
    for (std::size_t i = 1; i < steps.size(); ++i)
      if (is_recovery_check(steps[i]) && !is_recovery_check(steps[i - 1]))
        checked.insert(round_of(steps[i - 1]));
    return checked;
  }

  const Nodes all_{"n1", "n2", "n3"};
  TemporaryFolder folder_;
  LoopbackCluster cluster_{3, folder_.path()};
  Sleepers system_;
  const RunEvidence known_{.verbs = {{"read", true}, {"write", false, true}, {"cas", true, true}}};
  FakeRun run_{cluster_, system_, folder_.path(), known_};
  RunSpec spec_{.time_limit = 10min,
                .checks_recovery = true,
                .calibration = Calibration{},
                .in_rounds = true};
  FaultJournal journal_{folder_.path() / "schedule.jsonl"};
  CrashedServers crashes_{run_};
  std::optional<Feedback> feedback_;
  std::optional<FaultExecutor> faults_;
  std::optional<Steering> steering_;
  std::atomic<Nanos> last_write_{};

 private:
  Op ask(const Node& /*node*/, Op op) override { return op; }
  int clients() const override { return 1; }
  std::string node_of(int /*client*/) const override { return "n1"; }
  void pause(int /*client*/, bool paused) override { is_paused_ = paused; }
  bool stands_still(int /*client*/) const override { return is_paused_; }
  void want_large_value(int /*client*/, bool /*wanted*/) override {}
  bool owes_large_value(int /*client*/) const override { return false; }
  Nanos last_change() const override { return last_write_; }

  std::atomic<bool> is_paused_ = false;
};

TEST_F(SteeringTest, SomeRoundsAndTheLastAreCheckedWhateverOthersAreRemoved) {
  add_rounds(1, 40);
  start();
  ASSERT_TRUE(ends_while(all_));
  std::set<std::string> checked = checked_rounds();
  EXPECT_TRUE(checked.contains("lull#40"));
  EXPECT_GT(checked.size(), 2U);
  EXPECT_LT(checked.size(), 20U);

  spec_.schedule.erase(spec_.schedule.begin());
  checked.erase("lull#1");
  start();
  ASSERT_TRUE(ends_while(all_));
  EXPECT_EQ(checked_rounds(), checked);
}

TEST_F(SteeringTest, NoRoundCuresAClusterThatServesNoWrite) {
  add_rounds(1, 4);
  start();
  last_write_ = 1ns;  // The first round can come before the test's first write.
  for (int round = 1; round < 4; ++round) {
    ASSERT_TRUE(strikes_while(all_, round));
    EXPECT_FALSE(strikes_while({}, round + 1, 7s));
  }
}

TEST_F(SteeringTest, TheLoadGoesOnWhileANodeHasNotServedAgain) {
  add_rounds(1, 1);
  start();
  ASSERT_TRUE(strikes_while(all_, 1));
  EXPECT_FALSE(ends_while({"n1", "n2"}, 12s));
  EXPECT_TRUE(steering_->awaits_node());
  ASSERT_TRUE(ends_while(all_));
  EXPECT_FALSE(steering_->awaits_node());
}

TEST_F(SteeringTest, ASystemThatIsSparedRecoveryChecksIsNotWaitedFor) {
  spec_.checks_recovery = false;
  add_rounds(1, 1);
  start();
  ASSERT_TRUE(strikes_while(all_, 1));
  EXPECT_TRUE(ends_while({"n1"}));
  EXPECT_TRUE(checked_rounds().empty());
}

TEST_F(SteeringTest, RoundsPastTheTimeLimitAreListedAsNotTested) {
  spec_.time_limit = 2s;
  add_rounds(1, 100);
  start();
  ASSERT_TRUE(ends_while(all_));
  steering_->stop();
  EXPECT_EQ(applied(100), never);
  ASSERT_EQ(run_.warnings.size(), 1U);
  EXPECT_TRUE(run_.warnings[0].starts_with("the schedule from lull#"));
}

TEST_F(SteeringTest, NoRoundFollowsAFreeze) {
  add_rounds(1, 2);
  start();
  ASSERT_TRUE(strikes_while(all_, 1));
  faults_->freeze();
  EXPECT_FALSE(ends_while(all_, 2s));
  EXPECT_EQ(faults_->records().size(), 1U);
}

TEST_F(SteeringTest, AReplayKeepsItsTimesUnlessTheClusterIsLate) {
  spec_.in_rounds = false;
  add_rounds(1, 3, 1s);
  start();
  ASSERT_TRUE(strikes_while(all_, 2));
  EXPECT_GE(applied(2), 2s);
  EXPECT_FALSE(strikes_while({}, 3, 3s));
  EXPECT_TRUE(strikes_while(all_, 3));
}

}  // namespace
}  // namespace clew
