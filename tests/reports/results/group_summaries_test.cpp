#include "harness/analysis/group_summaries.h"

#include <gtest/gtest.h>

#include "tests/support/liveness.h"

namespace clew {
namespace {

TEST(GroupSummaries, AFaultOfAGroupsLeaderCountsInARunWithoutPolls) {
  FaultRecord kill{.id = "kill#1", .fault = "kill", .target = "leader"};
  kill.due = kill.applied = std::chrono::seconds(1);
  kill.hit = Value::object({{"nodes", Value::List{"n2"}}});
  kill.verified = true;
  kill.leader = "n2";
  kill.group = "A";
  RunEvidence run = testing::five_nodes({kill});
  for (const char* name : {"A", "B"}) run.groups.add(GroupReplicas{.group = name});
  Results results{.faults = {kill}};
  summarize_groups(results, run);
  ASSERT_EQ(results.groups.size(), 2U);
  EXPECT_EQ(results.groups[0].leader_hits, 1U);
  EXPECT_EQ(results.groups[1].leader_hits, 0U);
}

}  // namespace
}  // namespace clew
