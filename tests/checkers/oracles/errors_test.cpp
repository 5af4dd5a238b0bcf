#include <gtest/gtest.h>

#include <functional>

#include "checkers/oracles/error_shares.h"
#include "checkers/oracles/unequal_nodes.h"
#include "harness/records/expected_error.h"
#include "harness/records/roster.h"

namespace clew::errors_cases {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using Names = std::vector<std::string>;

const Names three{"n1", "n2", "n3"};

// Gets each completion as a success, and may change it. `turn` counts those of its kind.
using Flaw = std::function<void(Op& op, int turn)>;

void end_as(Op& op, Kind kind, const std::string& error) {
  op.kind = kind;
  op.error = error;
}

void break_it(Op& op) { end_as(op, op.f == "read" ? Kind::fail : Kind::info, "HTTP 500: oops"); }

class Errors : public ::testing::Test {
 protected:
  Errors() { run_.records.set<Roster>({roster_}); }

  // Twenty times a second each node gets a request: in turn a read, a write and a delete.
  static History load(int length, const Flaw& flaw) {
    std::vector<Op> ops;
    for (int i = 0; i < 60 * length; ++i) {
      Op op{.time = Nanos(seconds(i)) / 60,
            .process = i,
            .f = Names{"read", "write", "delete"}.at(static_cast<std::size_t>(i / 3 % 3)),
            .key = i / 9 % 2 == 0 ? "k0" : "k1",
            .node = three.at(static_cast<std::size_t>(i % 3))};
      ops.push_back(op);
      op.time += milliseconds(5);
      op.kind = Kind::ok;
      flaw(op, i / 18 + i % 18 / 3);
      ops.back().f = op.f;
      ops.push_back(op);
    }
    std::ranges::stable_sort(ops, {}, &Op::time);
    for (std::size_t i = 0; i < ops.size(); ++i) ops[i].index = static_cast<std::int64_t>(i);
    return History(std::move(ops));
  }

  std::optional<Verdict> check(int length, const Flaw& flaw) {
    run_.records.set<Roster>({roster_});
    return oracle_named("errors")->check(load(length, flaw), run_);
  }

  bool goes_on_after(int length, const Flaw& flaw) {
    ErrorShares shares(run_);
    UnequalNodes nodes(run_);
    Scans(run_.verbs, {&shares, &nodes}).see_all(load(length, flaw));
    return shares.undecided_since(seconds(length)) != never || nodes.is_undecided(seconds(length));
  }

  void pause(int from, int to) {
    run_.faults.push_back({.id = "pause#" + std::to_string(from),
                           .fault = "pause",
                           .due = seconds(from),
                           .applied = seconds(from),
                           .healing = seconds(to),
                           .healed = seconds(to),
                           .hit = Value::object({{"nodes", Value::List{"n1"}}})});
  }

  static void fails_most(Op& op, int turn) {
    if (turn % 4 != 0) break_it(op);
  }
  static void n3_refuses_deletes(Op& op, int /*turn*/) {
    if (op.node == "n3" && op.f == "delete") end_as(op, Kind::fail, "no leader");
  }

  Roster roster_{.readers = three, .writers = three, .has_equal_nodes = true};
  RunEvidence run_{.nodes = three,
                   .verbs = {{.name = "read", .shows = true},
                             {.name = "write", .changes = true},
                             {.name = "cas", .shows = true, .changes = true},
                             {.name = "delete", .changes = true}}};
};

TEST_F(Errors, ALastingShareIsOneFindingThatQuotesTheError) {
  const Verdict verdict = check(45, fails_most).value();
  EXPECT_EQ(verdict.outcome, Outcome::invalid);
  EXPECT_EQ(verdict.reason.find(" undeclared error"), verdict.reason.rfind(" undeclared error"));
  EXPECT_EQ(verdict.anomaly, "lasting-errors");
  EXPECT_NE(verdict.reason.find(" requests got an undeclared error"), std::string::npos);
  EXPECT_NE(verdict.reason.find("'HTTP 500: oops'"), std::string::npos) << verdict.reason;
}

TEST_F(Errors, AnOccasionalErrorIsNone) {
  const Flaw seldom = [](Op& op, int turn) {
    if (turn % 11 == 0) break_it(op);
  };
  EXPECT_FALSE(check(120, seldom));
  EXPECT_FALSE(goes_on_after(21, seldom));
}

TEST_F(Errors, TheFindingNamesTheNodeGroupAndOperation) {
  for (const char* number : {"0", "1"}) {
    run_.groups.add(GroupReplicas{{}, number, three});
    run_.groups.add(KeyGroup{{}, std::string("k") + number, number});
  }
  const Verdict verdict = check(45, [](Op& op, int /*turn*/) {
                            if (op.node == "n2" && op.f == "delete" && op.key == "k1") break_it(op);
                          }).value();
  EXPECT_NE(verdict.reason.find("requests to delete of group 1 at n2 got"), std::string::npos)
      << verdict.reason;
}

TEST_F(Errors, DeclaredAndRoutineErrorsDoNotCount) {
  const auto is_found = [&](Kind of_writes, const std::string& error) {
    return check(45,
                 [&](Op& op, int turn) {
                   if (turn % 4 != 0) end_as(op, op.f == "read" ? Kind::fail : of_writes, error);
                 })
        .has_value();
  };
  EXPECT_TRUE(is_found(Kind::info, "HTTP 503: busy"));
  EXPECT_FALSE(is_found(Kind::fail, "HTTP 503: busy"));
  EXPECT_FALSE(is_found(Kind::info, std::string("HTTP 503: busy") + expected_error));
  EXPECT_FALSE(is_found(Kind::info, "redirected to n1"));
  for (const char* error : {"HTTP 409", "HTTP 429: too many requests", "HTTP 500: timeout"}) {
    EXPECT_TRUE(is_found(Kind::info, error)) << error;
    EXPECT_FALSE(is_found(Kind::fail, error)) << error;
  }
}

TEST_F(Errors, TimeoutsCountOnlyIfOtherRequestsAreQuick) {
  const auto is_found = [&](Nanos latency) {
    return check(45,
                 [&](Op& op, int turn) {
                   const bool hangs = turn % 2 != 0 && op.f != "read";
                   op.time += hangs ? seconds(1) : latency;
                   if (hangs) end_as(op, Kind::info, "timed out");
                 })
        .has_value();
  };
  EXPECT_TRUE(is_found(milliseconds(1)));
  EXPECT_FALSE(is_found(milliseconds(300)));
}

TEST_F(Errors, AnOverloadedMachineMakesItUnknown) {
  run_.cpu_waits = {{.from = {}, .to = seconds(45), .mean = 2 * overload_wait}};
  EXPECT_EQ(check(45, fails_most).value().cause.code(), "starved");
}

TEST_F(Errors, ASlowRecoveryIsNotBlamedHoweverOftenItHappens) {
  for (const int from : {0, 35, 70}) pause(from, from + 5);
  const auto until = [](int end) {
    return [end](Op& op, int turn) {
      if (op.time < seconds(end)) fails_most(op, turn);
    };
  };
  EXPECT_FALSE(check(130, until(105)));
  EXPECT_FALSE(goes_on_after(107, until(105)));
  EXPECT_TRUE(check(130, until(115)));
}

TEST_F(Errors, ShortQuietPeriodsAddUpAndMakeTheRunGoOnUntilItIsDecided) {
  const Flaw rare = [](Op& op, int /*turn*/) {
    if (op.node != "n3" || op.f != "delete") return;
    if (op.time % seconds(1) > milliseconds(400) && op.time % seconds(1) < milliseconds(560))
      break_it(op);
    else
      op.f = "write";
  };
  for (int from = 1; from < 20; from += 5) pause(from, from + 4);
  EXPECT_FALSE(goes_on_after(1, rare));
  EXPECT_FALSE(goes_on_after(18, rare)) << "a fault is active";
  EXPECT_TRUE(goes_on_after(21, rare));
  EXPECT_TRUE(goes_on_after(54, rare));
  EXPECT_FALSE(goes_on_after(62, rare));
  EXPECT_TRUE(check(62, rare));
}

TEST_F(Errors, WhereOnlyTheLeaderServesOnlyItsOwnErrorsCount) {
  roster_.readers = roster_.writers = {"n1"};
  const Flaw leader_only = [](Op& op, int /*turn*/) {
    if (op.node != three.at(static_cast<std::size_t>(op.time / seconds(4) % 3))) break_it(op);
  };
  EXPECT_FALSE(check(90, leader_only));
  EXPECT_TRUE(check(90, [&](Op& op, int turn) {
    leader_only(op, turn);
    fails_most(op, turn);
  }));
}

TEST_F(Errors, ANodeThatNeverServesAnOperationNeedsAWordInTheFile) {
  const Verdict verdict = check(45, n3_refuses_deletes).value();
  EXPECT_EQ(verdict.anomaly, "unequal-node");
  EXPECT_NE(verdict.reason.find(R"(lacks = ["equal-nodes"])"), std::string::npos);
  EXPECT_TRUE(goes_on_after(5, n3_refuses_deletes));
  EXPECT_FALSE(goes_on_after(45, n3_refuses_deletes));
  roster_.witnesses = 1;
  EXPECT_FALSE(check(45, n3_refuses_deletes));
  roster_.witnesses = 0;
  roster_.has_equal_nodes = false;
  EXPECT_FALSE(check(45, n3_refuses_deletes));
}

TEST_F(Errors, SoDoesOneThatServedNoReadInTheBaseline) {
  roster_.readers = {"n1", "n2"};
  EXPECT_EQ(check(45,
                  [](Op& op, int /*turn*/) {
                    if (op.node == "n3" && op.f == "read") break_it(op);
                  })
                .value()
                .onset->node,
            "n3");
}

TEST_F(Errors, AnOperationMayBeTheLeadersAlone) {
  EXPECT_FALSE(check(45, [](Op& op, int /*turn*/) {
    const char* leader = op.time < seconds(3) ? "n2" : "n1";
    if (op.f == "delete" && op.node != leader) end_as(op, Kind::fail, "not the leader");
  }));
}

}  // namespace
}  // namespace clew::errors_cases
