// --expect promised on a system that acknowledges before fsync.

#include <gtest/gtest.h>

#include "harness/analysis/analysis.h"
#include "harness/defaults.h"
#include "tests/support/calls.h"

namespace clew {
namespace {

FaultRecord power_loss(const Value::List& nodes, std::int64_t from, std::int64_t to) {
  return {.id = "power-loss#" + std::to_string(from),
          .fault = "power-loss",
          .target = "named",
          .applied = Nanos(from),
          .healed = Nanos(to),
          .hit = Value::object({{"nodes", nodes}}),
          .verified = true};
}

// A write that is acknowledged at 10 and gone at 100, on five nodes.
Results lost_write_under(std::vector<FaultRecord> faults, const Promise& with_power = {},
                         decltype(Results::roles) roles = {}) {
  Results results{.system = "store",
                  .nodes = {"n1", "n2", "n3", "n4", "n5"},
                  .promise = {Guaranteed::lost_writes, "it does not fsync"},
                  .promise_with_power = with_power,
                  .expects_promised = true,
                  .faults = std::move(faults)};
  results.roles = std::move(roles);
  const History history =
      testing::history_of_calls({{.from = 1, .to = 2, .f = "write", .asked = 1, .answer = 1},
                                 {.from = 5, .to = 10, .f = "write", .asked = 2, .answer = 2},
                                 {.process = 1, .from = 95, .to = 100, .f = "read", .answer = 1}},
                                "k");
  const auto& entry = WorkloadRegistry::instance().find("workload", "register");
  analyze_history(results, history, *entry.make(defaults_of(entry.options)), {});
  return results;
}

TEST(PowerPromise, AMajorityWithoutPowerExcusesALostWrite) {
  EXPECT_EQ(lost_write_under({power_loss({"n1", "n2", "n3"}, 20, 30)}).exit_code, 0);
  EXPECT_EQ(
      lost_write_under({power_loss({"n1", "n2"}, 20, 40), power_loss({"n5"}, 30, 50)}).exit_code,
      0);
}

TEST(PowerPromise, AMinorityDoesNot) {
  const Results one = lost_write_under({power_loss({"n3"}, 20, 30)});
  EXPECT_EQ(one.exit_code, 1);
  EXPECT_NE(one.sentence.find("only n3 of 5 nodes"), std::string::npos) << one.sentence;
  EXPECT_EQ(
      lost_write_under({power_loss({"n1", "n2"}, 20, 30), power_loss({"n2"}, 40, 50)}).exit_code,
      1);
}

TEST(PowerPromise, WithRolesItIsTheMajorityOfOne) {
  const decltype(Results::roles) roles{{"proxy", {"n1", "n2"}}, {"store", {"n3", "n4", "n5"}}};
  EXPECT_EQ(lost_write_under({power_loss({"n3", "n4"}, 20, 30)}, {}, roles).exit_code, 0);
  EXPECT_EQ(lost_write_under({power_loss({"n1", "n3"}, 20, 30)}, {}, roles).exit_code, 1);
}

TEST(PowerPromise, NorDoesAPowerLossThatCameLaterOrNever) {
  EXPECT_EQ(lost_write_under({power_loss({"n1", "n2", "n3"}, 200, 300)}).exit_code, 1);
  FaultRecord planned = power_loss({"n1", "n2", "n3"}, 20, 30);
  planned.applied = never;
  EXPECT_EQ(lost_write_under({planned}).exit_code, 1);
}

TEST(PowerPromise, AMajorityInTurnIsUnknown) {
  EXPECT_EQ(
      lost_write_under({power_loss({"n1", "n2"}, 20, 30), power_loss({"n3"}, 40, 50)}).exit_code,
      2);
}

TEST(PowerPromise, WhatTheModeAllowsAnywayStaysAllowed) {
  EXPECT_EQ(lost_write_under({power_loss({"n3"}, 20, 30)}, {Guaranteed::stale_reads, "any replica"})
                .exit_code,
            0);
}

}  // namespace
}  // namespace clew
