#include <gtest/gtest.h>

#include "harness/records/groups.h"
#include "harness/records/roster.h"
#include "tests/support/liveness.h"

namespace clew {
namespace {

using std::chrono::seconds;

// Each second, one node is sent a write of a and one of b. Those of a fail from 20 s to 95 s.
History group_a_is_silent() {
  std::vector<Op> ops;
  for (int second = 0; second < 120; ++second)
    for (const std::string key : {"a", "b"}) {
      Op op{.index = static_cast<std::int64_t>(ops.size()),
            .time = seconds(second) + std::chrono::milliseconds(key == "a" ? 0 : 10),
            .process = static_cast<int>(ops.size()),
            .f = "write",
            .key = key,
            .value = 1,
            .node = "n" + std::to_string(second % 5 + 1)};
      ops.push_back(op);
      ++op.index;
      op.time += std::chrono::milliseconds(5);
      op.kind = key == "a" && second >= 20 && second < 95 ? Kind::info : Kind::ok;
      ops.push_back(op);
    }
  return History(std::move(ops));
}

GroupHistory two_groups() {
  GroupHistory groups;
  groups.add(GroupReplicas{.group = "A", .replicas = {"n1", "n2", "n3"}});
  groups.add(GroupReplicas{.group = "B", .replicas = {"n3", "n4", "n5"}});
  groups.add(KeyGroup{.key = "a", .group = "A"});
  groups.add(KeyGroup{.key = "b", .group = "B"});
  return groups;
}

// Why the run fails while these nodes are down; empty if it does not.
std::string complaint(const Value::List& down, GroupHistory groups, bool needs_cluster = false) {
  RunEvidence run = testing::five_nodes({{.id = "kill#1",
                                          .fault = "kill",
                                          .target = "one",
                                          .due = seconds(20),
                                          .applied = seconds(20),
                                          .healed = seconds(95),
                                          .hit = Value::object({{"nodes", down}})}});
  run.records.set<Roster>({{.has_one_leader = true, .groups_need_cluster = needs_cluster}});
  run.verbs.push_back({.name = "cas", .shows = true, .changes = true});
  run.groups = std::move(groups);
  const std::optional<Verdict> verdict = oracle_named("progress")->check(group_a_is_silent(), run);
  return verdict && verdict->outcome == Outcome::invalid ? verdict->reason : "";
}

TEST(GroupProgress, AGroupMustServeWhileAMajorityOfItsReplicasCan) {
  EXPECT_TRUE(complaint({"n1"}, two_groups()).starts_with("No write of group A succeeded"));
  EXPECT_EQ(complaint({"n1", "n2"}, two_groups()), "");
}

TEST(GroupProgress, ItNeedsNoMajorityOfTheClusterUnlessTheSystemSaysSo) {
  EXPECT_NE(complaint({"n3", "n4", "n5"}, two_groups()), "");
  EXPECT_EQ(complaint({"n3", "n4", "n5"}, two_groups(), true), "");
}

TEST(GroupProgress, ItsReplicasMayMove) {
  GroupHistory groups = two_groups();
  groups.add(GroupReplicas{.time = seconds(5), .group = "A", .replicas = {"n3", "n4", "n5"}});
  EXPECT_NE(complaint({"n1", "n2"}, groups), "");
  groups.add(GroupReplicas{.time = seconds(10), .group = "A", .replicas = {"n1", "n2", "n5"}});
  EXPECT_EQ(complaint({"n1", "n2"}, groups), "");
}

TEST(GroupProgress, AKeyFollowsASplit) {
  GroupHistory groups = two_groups();
  groups.add(GroupReplicas{.time = seconds(5), .group = "C", .replicas = {"n3", "n4", "n5"}});
  groups.add(KeyGroup{.time = seconds(6), .key = "a", .group = "C"});
  EXPECT_TRUE(complaint({"n1", "n2"}, groups).starts_with("No write of group C succeeded"));
}

TEST(GroupProgress, WithoutAMapAKeyMustSurviveTheLossOfOneNode) {
  EXPECT_TRUE(complaint({"n1"}, {}).starts_with("No write of key a succeeded"));
  EXPECT_EQ(complaint({"n1", "n2"}, {}), "");
}

TEST(GroupProgress, LogsMayPadANumber) {
  EXPECT_TRUE(is_same_group("00005", "5"));
  EXPECT_FALSE(is_same_group("50", "5"));
  EXPECT_FALSE(is_same_group("0", ""));
}

}  // namespace
}  // namespace clew
