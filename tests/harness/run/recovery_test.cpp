#include "harness/run/recovery.h"

#include <gtest/gtest.h>

#include "tests/support/loopback_cluster.h"
#include "tests/support/sleepers.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

// Its server exits at its first few starts.
class Exiting final : public Sleepers {
 public:
  explicit Exiting(int failures) : failures_(failures) {}

  std::vector<Service> services(Cluster& cluster, const Node& node) override {
    if (starts_ > failures_) return Sleepers::services(cluster, node);
    return {{.command = {{"/bin/false"}, {}}}};
  }
  void start(Cluster& cluster, const Node& node) override {
    ++starts_;
    Sleepers::start(cluster, node);
  }
  void await_ready(Cluster& cluster, Deadline /*deadline*/) override {
    if (starts_ > failures_) return;
    cluster.await(cluster.nodes().front(), Life::gone, Clock::now() + std::chrono::seconds(30));
    throw EnvironmentError("n1 exited with 1");
  }
  int starts() const { return starts_; }

 private:
  int failures_, starts_ = 0;
};

std::string recover(Exiting& system, const std::string& fault, Nanos patience) {
  const TemporaryFolder folder;
  LoopbackCluster cluster(1, folder.path());
  system.start_all(cluster);
  const FaultRecord healed{.fault = fault, .applied = Nanos{1}, .healed = Nanos{2}};
  return await_recovery(cluster, system, {healed}, {}, patience);
}

TEST(Recovery, AServerThatExitsIsStartedAgain) {
  Exiting system(1);
  EXPECT_EQ(recover(system, "kill", std::chrono::seconds(10)), "");
  EXPECT_EQ(system.starts(), 2);
}

// The rejoin check blames only a node that was given all of its time.
TEST(Recovery, AServerThatNeverStartsIsGivenAllTheTime) {
  Exiting system(1000);
  const Deadline end = Clock::now() + std::chrono::milliseconds(300);
  EXPECT_EQ(recover(system, "kill", std::chrono::milliseconds(300)), "n1 exited with 1");
  EXPECT_GE(Clock::now(), end);
}

TEST(Recovery, NobodyWaitsForAServerWhoseDataWasCorrupted) {
  Exiting system(1);
  EXPECT_EQ(recover(system, "damage", std::chrono::seconds(10)), "n1 exited with 1");
  EXPECT_EQ(system.starts(), 1);
}

}  // namespace
}  // namespace clew
