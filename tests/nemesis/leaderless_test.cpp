#include "nemesis/leaderless.h"

#include <gtest/gtest.h>

#include "tests/support/loopback_cluster.h"
#include "tests/support/sleepers.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

TEST(Leaderless, IsANodeThatRespondsAndLacksTheLeaderOfAMajority) {
  const TemporaryFolder folder;
  LoopbackCluster cluster(3, folder.path());
  Sleepers system;
  system.start_all(cluster);
  const auto found = [&] { return find_leaderless(cluster, system).value_or(Node()).name; };
  system.claim("n1", "n1", 2);
  system.claim("n2", "", 2);
  EXPECT_EQ(found(), "") << "in some systems only the leader names itself";
  system.claim("n2", "n1", 2);
  EXPECT_EQ(found(), "") << "n3 does not respond";
  system.claim("n3", "", 7);
  EXPECT_EQ(found(), "n3");

  const auto follows = [&] {
    return await_leader_at(cluster, system, cluster.node("n3"), Clock::now(), {});
  };
  EXPECT_FALSE(follows());
  system.claim("n3", "n1", 8);
  EXPECT_TRUE(follows());
  EXPECT_EQ(found(), "");
}

}  // namespace
}  // namespace clew
