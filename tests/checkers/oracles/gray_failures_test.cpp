#include <gtest/gtest.h>

#include "harness/records/roster.h"
#include "tests/support/liveness.h"

namespace clew::gray_cases {
namespace {

using std::chrono::seconds;

// A write a second on each node in turn, of which none succeeds from 20 s to `end`.
History outage_until(int end) {
  std::vector<Op> ops;
  for (int second = 0; second < 120; ++second) {
    Op op{.index = 2L * second,
          .time = seconds(second),
          .process = second,
          .f = "write",
          .node = "n" + std::to_string(second % 5 + 1)};
    ops.push_back(op);
    ++op.index;
    op.time += std::chrono::milliseconds(5);
    op.kind = second >= 20 && second < end ? Kind::info : Kind::ok;
    ops.push_back(op);
  }
  return History(std::move(ops));
}

// From 20 s to 95 s, while n1 leads.
FaultRecord fault(const char* name, const char* kind, const Value::List& nodes) {
  return {.id = std::string(name) + "#1",
          .fault = name,
          .kind = kind,
          .due = seconds(20),
          .leader = "n1",
          .applied = seconds(20),
          .healing = seconds(95),
          .healed = seconds(95),
          .hit = Value::object({{"nodes", nodes}})};
}

std::optional<Verdict> check(const FaultRecord& it, Stance stance, int end = 95) {
  RunEvidence run = testing::five_nodes({it});
  run.is_toml_system = true;
  run.records.set<Roster>({{.has_one_leader = true, .gray_failures = stance}});
  return oracle_named("gray-failures")->check(outage_until(end), run);
}

TEST(GrayFailures, AnOutagePassesOnlyIfTheFileDeclinesTheClaim) {
  for (const FaultRecord& it :
       {fault("disk", "hanging-fsync", {"n1"}), fault("connection", "hold", {"n1", "n2", "n3"})}) {
    SCOPED_TRACE(it.id);
    EXPECT_EQ(check(it, Stance::claimed).value().outcome, Outcome::invalid);
    EXPECT_EQ(check(it, Stance::declined).value().tolerated.at(0).rule, "declined-claim");
    const Verdict unstated = check(it, Stance::unstated).value();
    EXPECT_EQ(unstated.cause.code(), "unstated-claim");
    EXPECT_NE(
        unstated.cause.find(R"(claims = ["gray-failures"] or lacks = ["gray-failure-tolerance"])"),
        std::string::npos);
    EXPECT_FALSE(check(it, Stance::claimed, 70)) << "a failover within the limit";
  }
}

TEST(GrayFailures, NothingIsDemandedIfTheDisksOfAMajorityHang) {
  EXPECT_FALSE(check(fault("disk", "hanging-fsync", {"n1", "n2", "n3"}), Stance::claimed));
}

TEST(GrayFailures, AFollowerThatStopsTheClusterIsLeftToTheCheckOfProgress) {
  EXPECT_FALSE(check(fault("disk", "hanging-fsync", {"n2"}), Stance::declined));
}

}  // namespace
}  // namespace clew::gray_cases
