#include "checkers/promised.h"

#include <gtest/gtest.h>

#include "checkers/linearizable.h"
#include "checkers/models/cas_register.h"
#include "checkers/models/multi_register.h"
#include "checkers/models/set.h"
#include "tests/support/calls.h"
#include "tests/support/timeline.h"

namespace clew {
namespace {

const std::vector<Verb> register_verbs{{.name = "read", .shows = true},
                                       {.name = "write", .changes = true},
                                       {.name = "cas", .shows = true, .changes = true}};

Outcome judge(const History& history, Guaranteed level, const Checker& checker,
              const std::vector<Verb>& verbs) {
  const Verdict strict = checker.check(history, {}, {});
  EXPECT_EQ(strict.outcome, Outcome::invalid) << "nothing to be judged by less";
  const ByPromise found =
      judge_by_promise(checker, strict, history, {.level = level}, verbs, {}, {});
  EXPECT_EQ(found.reason.empty(), found.outcome == Outcome::valid) << found.reason;
  return found.outcome;
}

Outcome judge(std::string_view picture, Guaranteed level) {
  return judge(testing::draw(picture), level, *linearizable<CasRegister>(), register_verbs);
}

TEST(Promised, AReadMayReturnThePastWhereThatIsAllThatIsPromised) {
  constexpr std::string_view stale = R"(
    p0  |-write 1-| |-write 2-|
    p1                           |-read 1-|  )";
  EXPECT_EQ(judge(stale, Guaranteed::stale_reads), Outcome::valid);
  EXPECT_EQ(judge(stale, Guaranteed::session_order), Outcome::valid);
  EXPECT_EQ(judge(stale, Guaranteed::lost_writes), Outcome::valid);
}

TEST(Promised, OnlyTheOrderOfSessionsForbidsAClientToGoBack) {
  const History back = testing::history_of_calls({{0, 0, 10, "write", 1, 1},
                                                  {0, 20, 30, "write", 2, 2},
                                                  {1, 40, 50, "read", Value(), 2},
                                                  {1, 60, 70, "read", Value(), 1}});
  const auto by = [&](Guaranteed level) {
    return judge(back, level, *linearizable<CasRegister>(), register_verbs);
  };
  EXPECT_EQ(by(Guaranteed::stale_reads), Outcome::valid);
  EXPECT_EQ(by(Guaranteed::session_order), Outcome::invalid);
}

TEST(Promised, NobodyAccusesTransactionsThatOverwroteEachOtherWhereWritesMayBeLost) {
  const auto part = [](const char* f, const char* key, Value value) {
    return Value(Value::List{f, key, std::move(value)});
  };
  const auto change = [&](const char* key) {
    return Value(Value::List{part("read", "a", 1), part("read", "b", 1), part("write", key, 2)});
  };
  const Value opened(Value::List{part("write", "a", 1), part("write", "b", 1)});
  const Value asked(Value::List{part("read", "a", Value()), part("read", "b", Value())});
  const Value both(Value::List{part("read", "a", 2), part("read", "b", 2)});
  const History skewed = testing::history_of_calls({{0, 0, 10, "txn", opened, opened},
                                                    {0, 20, 30, "txn", change("a"), change("a")},
                                                    {1, 20, 30, "txn", change("b"), change("b")},
                                                    {0, 40, 50, "txn", asked, both}});
  const std::vector<Verb> verbs{{.name = "txn", .shows = true, .changes = true}};
  const auto checker = linearizable<MultiRegister>();
  EXPECT_EQ(judge(skewed, Guaranteed::lost_writes, *checker, verbs), Outcome::unknown);
  EXPECT_EQ(judge(skewed, Guaranteed::stale_reads, *checker, verbs), Outcome::invalid);
}

TEST(Promised, NoPromiseAllowsWhatNobodyWrote) {
  for (const Guaranteed level :
       {Guaranteed::session_order, Guaranteed::stale_reads, Guaranteed::lost_writes}) {
    EXPECT_EQ(judge(R"(
      p0  |-write 1-|
      p1               |-read 7-|  )",
                    level),
              Outcome::invalid);
    EXPECT_EQ(judge(R"(
      p0                |-write 1-|
      p1  |-read 1-|                )",
                    level),
              Outcome::invalid)
        << "from the future";
  }
}

TEST(Promised, StaleReadsExcuseNoSwapOfWhatWasOverwritten) {
  constexpr std::string_view lost = R"(
    p0  |-write 1-| |-write 2-|
    p1                           |-cas 1->3-|  )";
  EXPECT_EQ(judge(lost, Guaranteed::stale_reads), Outcome::invalid);
  EXPECT_EQ(judge(lost, Guaranteed::lost_writes), Outcome::valid);
}

TEST(Promised, TwoMastersMayGoOnFromOneValueWhereWritesMayBeLost) {
  EXPECT_EQ(judge(R"(
    p0  |-write 1-|  |-cas 1->2-|  |-read 2-|
    p1               |-cas 1->3-|  |-read 3-| |-read 2-| |-read nil-|  )",
                  Guaranteed::lost_writes),
            Outcome::valid);
}

TEST(Promised, WhoReadsManyThingsAtOnceIsJudgedAsWell) {
  const std::vector<Verb> verbs{{.name = "read", .shows = true}, {.name = "add", .changes = true}};
  const auto read = [](std::int64_t from, Value::List seen) {
    return testing::Called{2, from, from + 5, "read", Value(), Value(std::move(seen))};
  };
  const auto with = [&](const testing::Called& last) {
    return testing::history_of_calls(
        {{0, 0, 10, "add", 1, 1}, {0, 20, 30, "add", 2, 2}, read(40, {1}), last});
  };
  const auto set = linearizable<Set>();
  EXPECT_EQ(judge(with(read(50, {2})), Guaranteed::lost_writes, *set, verbs), Outcome::valid);
  EXPECT_EQ(judge(with(read(50, {2})), Guaranteed::stale_reads, *set, verbs), Outcome::invalid);
  EXPECT_EQ(judge(with(read(50, {3})), Guaranteed::lost_writes, *set, verbs), Outcome::invalid);
  // The client goes back, and only registers have a check of that.
  EXPECT_EQ(judge(with(read(50, {})), Guaranteed::stale_reads, *set, verbs), Outcome::valid);
  EXPECT_EQ(judge(with(read(50, {})), Guaranteed::session_order, *set, verbs), Outcome::unknown);
}

TEST(Promised, WhatWatchesSeeIsNoMatterOfReads) {
  const Verdict gap{.checker = "watch-order", .outcome = Outcome::invalid, .reason = "a gap"};
  const auto by = [&](Guaranteed level) {
    return judge_by_promise(*linearizable<CasRegister>(), gap, {}, {.level = level}, {}, {}, {})
        .outcome;
  };
  EXPECT_EQ(by(Guaranteed::stale_reads), Outcome::invalid);
  EXPECT_EQ(by(Guaranteed::lost_writes), Outcome::unknown) << "they may be behind it";
}

TEST(Promised, AnInstanceThatAStaleReadMissesBreaksNoPromise) {
  const auto of = [](const char* anomaly) {
    Verdict wrong{.checker = "presence", .outcome = Outcome::invalid};
    wrong.counterexamples.push_back({.anomaly = anomaly});
    return judge_by_promise(*linearizable<CasRegister>(), wrong, {},
                            {.level = Guaranteed::stale_reads}, {}, {}, {})
        .outcome;
  };
  EXPECT_EQ(of("not-found"), Outcome::unknown);
  EXPECT_EQ(of("never-announced"), Outcome::invalid);
}

}  // namespace
}  // namespace clew
