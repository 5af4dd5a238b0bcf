#include <gtest/gtest.h>

#include <functional>

#include "harness/records/groups.h"
#include "harness/records/roster.h"
#include "harness/redirect.h"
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

// Twice a second, each node is sent a write of a and one of b. `fails` gives the error, if any.
std::string route_complaint(
    const std::function<std::string(const std::string& key, int node, int second)>& fails,
    GroupHistory groups = two_groups()) {
  std::vector<Op> ops;
  for (int step = 0; step < 1000; ++step)
    for (const std::string key : {"a", "b"}) {
      Op op{.index = std::ssize(ops),
            .time = std::chrono::milliseconds(100 * step + (key == "a" ? 0 : 10)),
            .process = static_cast<int>(ops.size()),
            .f = "write",
            .key = key,
            .value = 1,
            .node = "n" + std::to_string(step % 5 + 1)};
      ops.push_back(op);
      ++op.index;
      op.time += std::chrono::milliseconds(5);
      op.error = fails(key, step % 5 + 1, step / 10);
      op.kind = op.error.empty() ? Kind::ok : Kind::fail;
      ops.push_back(op);
    }
  RunEvidence run = testing::five_nodes({{.id = "pause#1",
                                          .fault = "pause",
                                          .target = "one",
                                          .due = seconds(10),
                                          .applied = seconds(10),
                                          .healed = seconds(11),
                                          .hit = Value::object({{"nodes", Value::List{"n1"}}})}});
  run.verbs.push_back({.name = "cas", .shows = true, .changes = true});
  run.groups = std::move(groups);
  const std::optional<Verdict> verdict =
      oracle_named("rejoin")->check(History(std::move(ops)), run);
  return verdict && verdict->outcome == Outcome::invalid ? verdict->reason : "";
}

TEST(GroupProgress, ANodeMustGoOnServingEachGroup) {
  for (const int broken : {3, 5}) {  // With a replica of A, and without.
    const auto for_seconds = [&](int length, const std::string& error) {
      return route_complaint([&](const std::string& key, int node, int second) {
        return key == "a" && node == broken && second >= 20 && second < 20 + length ? error : "";
      });
    };
    EXPECT_TRUE(for_seconds(50, "busy")
                    .starts_with("n" + std::to_string(broken) + " served no write of group A"));
    EXPECT_EQ(for_seconds(30, "busy"), "");
    EXPECT_EQ(for_seconds(50, std::string(redirected_to) + "n1"), "");
  }
}

TEST(GroupProgress, OnlyItsLeaderOrItsReplicasMayServeAGroup) {
  const auto by_leaders = [](const std::string& key, int node, int second) {
    const int leader = key == "b" ? 3 : second < 10 ? 3 : 2;
    return node == leader ? "" : "not the leader";
  };
  const auto by_replicas = [](const std::string& key, int node, int /*second*/) {
    return (key == "a" ? node <= 3 : node >= 3) ? "" : "no replica";
  };
  EXPECT_EQ(route_complaint(by_leaders), "");
  EXPECT_EQ(route_complaint(by_replicas), "");
}

TEST(GroupProgress, AnOutageOfAGroupIsNoneOfItsLastNodeToReturn) {
  EXPECT_EQ(route_complaint([](const std::string& key, int node, int second) {
              return key == "a" && second >= 20 && second < (node == 3 ? 70 : 60) ? "busy" : "";
            }),
            "");
}

TEST(GroupProgress, LogsMayPadANumber) {
  EXPECT_TRUE(is_same_group("00005", "5"));
  EXPECT_FALSE(is_same_group("50", "5"));
  EXPECT_FALSE(is_same_group("0", ""));
}

}  // namespace
}  // namespace clew
