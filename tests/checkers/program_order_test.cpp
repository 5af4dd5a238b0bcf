#include "checkers/linearizability/program_order.h"

#include <gtest/gtest.h>

#include "checkers/certificate.h"
#include "checkers/linearizability/common_order.h"
#include "checkers/linearizable.h"
#include "checkers/models/cas_register.h"
#include "checkers/stream.h"
#include "harness/io/history_file.h"
#include "tests/support/random_history.h"
#include "tests/support/verifier.h"

namespace clew {
namespace {

// One after the other: who, when it began and ended, what it did, and what it saw or wrote.
struct Did {
  std::int64_t process = 0, from = 0, to = 0;
  std::string f{}, key{};
  Value value{};
};

// Each call's events stand together, in the order given.
std::vector<Op> recorded(const std::vector<Did>& calls) {
  std::vector<Op> ops;
  for (const Did& did : calls) {
    Op op{.index = static_cast<std::int64_t>(ops.size()), .time = Nanos(did.from)};
    op.process = did.process;
    op.f = did.f;
    op.key = did.key;
    op.value = did.f == "write" ? did.value : Value();
    ops.push_back(op);
    op.index++;
    op.time = Nanos(did.to);
    op.kind = Kind::ok;
    op.value = did.value;
    ops.push_back(op);
  }
  return ops;
}

// The verdict, which clew-verify must agree with.
Verdict judged(const std::vector<Op>& ops) {
  Limits limits;
  limits.threads = 1;
  limits.proofs = true;
  const Verdict verdict = linearizable<CasRegister>()->check(History(ops), limits, {});
  std::string file;
  for (const Op& op : ops) append_history_line(file, op);
  const std::string proof =
      certificate_json(verdict, {"test", ops.size(), fnv1a64(file)}, FailMeans::observed);
  const testing::Verified told = testing::verified(file, proof);
  EXPECT_EQ(told.code, verdict.outcome == Outcome::unknown ? 2 : 0) << told.line << proof;
  return verdict;
}

TEST(ProgramOrder, HoldsWhereAClockShowsOneTime) {
  const auto ops =
      recorded({{0, 5, 5, "write", "", 1}, {0, 5, 5, "write", "", 2}, {0, 5, 5, "read", "", 1}});
  const Verdict verdict = judged(ops);
  EXPECT_EQ(verdict.outcome, Outcome::invalid);
  ASSERT_EQ(verdict.counterexamples.size(), 1U);
  EXPECT_EQ(verdict.counterexamples[0].anomaly, "stale-read");
  EXPECT_EQ(verdict.counterexamples[0].calls.size(), 3U);
}

TEST(ProgramOrder, SaysNothingOfOtherProcessesAtThatTime) {
  EXPECT_EQ(
      judged(recorded(
                 {{0, 5, 5, "write", "", 1}, {0, 5, 5, "write", "", 2}, {1, 5, 5, "read", "", 1}}))
          .outcome,
      Outcome::valid);
}

// Each process made two calls, and both saw the other's first one between its own: whatever comes
// first in the file, no order of the events of one process after those of the other explains it.
TEST(ProgramOrder, ProcessesMayTakeTurnsWithinATick) {
  const std::vector<Did> calls = {{0, 5, 5, "write", "", 1},
                                  {0, 5, 5, "read", "", 2},
                                  {1, 5, 5, "read", "", 1},
                                  {1, 5, 5, "write", "", 2}};
  EXPECT_EQ(judged(recorded(calls)).outcome, Outcome::valid);
  EXPECT_EQ(judged(recorded({calls[2], calls[3], calls[0], calls[1]})).outcome, Outcome::valid);
  // Now each saw the other's second one before its own first one had taken effect.
  EXPECT_EQ(judged(recorded({{0, 5, 5, "read", "", 2},
                             {0, 5, 5, "write", "", 1},
                             {1, 5, 5, "read", "", 1},
                             {1, 5, 5, "write", "", 2}}))
                .outcome,
            Outcome::invalid);
}

// The same of two keys: each has an order, but all together have none.
TEST(ProgramOrder, KeysThatExcludeEachOtherAreNoPass) {
  const auto circle = recorded({{0, 5, 5, "read", "x", 2},
                                {0, 5, 5, "write", "y", 1},
                                {1, 5, 5, "read", "y", 1},
                                {1, 5, 5, "write", "x", 2}});
  EXPECT_EQ(judged(circle).outcome, Outcome::unknown);
  const auto turns = recorded({{0, 5, 5, "write", "x", 1},
                               {0, 5, 5, "read", "y", 2},
                               {1, 5, 5, "read", "x", 1},
                               {1, 5, 5, "write", "y", 2}});
  EXPECT_EQ(judged(turns).outcome, Outcome::valid);
}

TEST(ProgramOrder, AStreamLeavesItToTheWholeHistory) {
  const auto live = [](const std::vector<Op>& ops) {
    const auto stream = linearizable<CasRegister>()->stream();
    for (const Op& op : ops) stream->feed(op);
    stream->finish();
    return stream->outcome();
  };
  EXPECT_EQ(live(recorded(
                {{0, 5, 5, "write", "", 1}, {0, 5, 5, "write", "", 2}, {0, 5, 5, "read", "", 1}})),
            Outcome::unknown);
  EXPECT_EQ(live(recorded({{0, 5, 5, "write", "", 1}, {0, 6, 6, "read", "", 2}})),
            Outcome::invalid);
  EXPECT_EQ(live(recorded({{0, 5, 5, "write", "", 1}, {0, 6, 6, "read", "", 1}})), Outcome::valid);
}

// What a log in milliseconds looks like: dozens of calls in each tick, and the file may have the
// events of a tick in any order. Valid as it was made, and not with a lie. Values are unique: of a
// few that come again and again any order might do, and which one may be too long a search.
TEST(ProgramOrder, ALongHistoryOfASlowClockIsDecided) {
  Rng rng(7);
  testing::Load load{.calls = 4'000, .clients = 10, .values = 0, .unknown = 0.01};
  std::vector<Op> ops = testing::long_history(rng, load);
  for (Op& op : ops) op.time = Nanos(op.time.count() / 1'000);
  ops = testing::with_other_ties(rng, ops);
  const Verdict verdict = judged(ops);
  EXPECT_EQ(verdict.outcome, Outcome::valid) << verdict.cause;
  for (Op& op : ops)
    if (op.time > ops.back().time / 2 && op.f == "read" && op.kind == Kind::ok) {
      op.value = -1;
      break;
    }
  EXPECT_EQ(judged(ops).outcome, Outcome::invalid);
}

}  // namespace
}  // namespace clew
