#include "harness/systems/readiness.h"

#include <gtest/gtest.h>

#include <utility>

#include "tests/support/loopback_cluster.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

TEST(Readiness, ProbesLeaveTimeForAnElectionThatEachOfThemPutsOff) {
  const TemporaryFolder folder;
  const LoopbackCluster cluster(1, folder.path());
  Deadline last = Clock::now();
  const auto probe = [&] {
    const Deadline now = Clock::now();
    return now - std::exchange(last, now) < std::chrono::milliseconds(80) ? "no leader" : "";
  };
  EXPECT_NO_THROW(await_readiness(cluster, "it", last + std::chrono::seconds(10), probe));
}

}  // namespace
}  // namespace clew
