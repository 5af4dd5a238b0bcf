#include "nemesis/leader_agreement.h"

#include <gtest/gtest.h>

#include "tests/support/loopback_cluster.h"
#include "tests/support/sleepers.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

TEST(LeaderAgreement, EachNodeThatRespondsMustNameTheSameLeader) {
  const TemporaryFolder folder;
  LoopbackCluster cluster(3, folder.path());
  Sleepers system;
  system.start_all(cluster);
  const auto agree = [&] {
    return await_same_leader(cluster, system, std::chrono::seconds(1), Clock::now(), {});
  };
  system.claim("n1", "", 2);
  EXPECT_FALSE(agree());
  for (const char* node : {"n1", "n2"}) system.claim(node, "n1", 2);
  EXPECT_TRUE(agree()) << "n3 does not respond";
  system.claim("n3", "n2", 1);
  EXPECT_FALSE(agree());
}

}  // namespace
}  // namespace clew
