// Keys that are checked during the load get the verdicts that they get at the end.

#include "harness/analysis/early_checks.h"

#include <gtest/gtest.h>

#include "checkers/directories/key_history.h"
#include "harness/analysis/part_checks.h"
#include "tests/workloads/operations_run.h"

namespace clew {
namespace {

class CheckedEarly {
 public:
  CheckedEarly(const History& history, Nanos idle) : early_(by_key(), parts_, idle) {
    Scans scans(workload_->verbs(), {&early_});
    std::map<std::int64_t, const Op*> open;
    for (const Op& op : history.ops()) {
      parts_.add(op);
      if (op.kind == Kind::invoke) open[op.process] = &op;
      scans.see(op, *open.at(op.process));
      if (op.kind != Kind::invoke) open.erase(op.process);
    }
    for (const auto& [process, request] : open) scans.see_unanswered(*request);
  }

  bool is_settled(const std::string& key) const {
    return !early_.unsettled()[parts_.part_of(key)].contains(key);
  }
  std::string verdicts(bool early = true) const {
    std::string text;
    for (const Verdict& verdict : check_parts(by_key(), parts_, early ? &early_ : nullptr, {}, {},
                                              {.threads = 1}, {}, 1000)) {
      text += (verdict.outcome == Outcome::invalid ? "VIOLATION: " : "") + verdict.reason + "\n";
      for (const KeyVerdict& key : verdict.keys)
        text += key.key +
                ::testing::PrintToString(
                    std::tuple(key.calls, key.unknown_calls, key.max_concurrency)) +
                "\n";
    }
    return text;
  }
  bool is_violated() const { return verdicts().find("VIOLATION") != std::string::npos; }

 private:
  std::vector<const Checker*> by_key() const {
    std::vector<const Checker*> some;
    for (const auto& checker : checkers_)
      if (checks_keys_apart(*checker)) some.push_back(checker.get());
    return some;
  }

  std::unique_ptr<Workload> workload_ = testing::with_operations("all");
  std::vector<std::unique_ptr<Checker>> checkers_ = workload_->checkers();
  HistoryParts parts_{4, {}};
  EarlyChecks early_;
};

TEST(EarlyChecks, PartsAddUpToTheResponsesOfTheWhole) {
  const History history = testing::OperationsRun("", 1).history();
  const CheckedEarly run(history, std::chrono::milliseconds(200));
  EXPECT_GT(responses_with_revisions(history), 0U);
  EXPECT_NE(run.verdicts().find("\n" + key_history()->check(history, {}, {}).reason),
            std::string::npos);
}

TEST(EarlyChecks, TheVerdictsOnACorrectStoreAndOnBrokenOnesStayTheSame) {
  std::uint64_t seed = 0;
  for (const std::string bug : {"", "", "", "increments-twice", "appends-twice", "stays-attached",
                                "wrong-modified", "drops-deletes", "ignores-revision"}) {
    const CheckedEarly run(testing::OperationsRun(bug, ++seed).history(),
                           std::chrono::milliseconds(200));
    EXPECT_EQ(run.verdicts(), run.verdicts(false)) << bug;
    EXPECT_EQ(run.is_violated(), !bug.empty()) << bug;
    if (!bug.empty()) continue;
    for (const std::string kind : {"k", "count", "list"})
      EXPECT_TRUE(run.is_settled(kind + "0") || run.is_settled(kind + "1")) << kind;
    // The load revisits old directories until its end, which unsettles some.
    int settled = 0;
    for (int number = 0; number < 8; ++number)
      settled += run.is_settled("dir" + std::to_string(number)) ? 1 : 0;
    EXPECT_GE(settled, 2);
  }
}

// One operation after the other; each key is idle in between.
class RetiredKey : public ::testing::Test {
 protected:
  void perform(const Op& request, const Value& response, std::int64_t revision = 0,
               Kind outcome = Kind::ok) {
    append(request, response, revision, outcome);
    for (int i = 0; i < 10; ++i) append({.f = "read", .key = "other"}, {}, 0, Kind::ok);
  }
  CheckedEarly checked() const { return {History(ops_), Nanos(3)}; }

 private:
  void append(Op op, const Value& response, std::int64_t revision, Kind outcome) {
    op.index = op.process = std::ssize(ops_);
    op.time = Nanos(op.index);
    ops_.push_back(op);
    op.time = Nanos(++op.index);
    op.kind = outcome;
    op.value = response;
    op.revision = revision;
    ops_.push_back(op);
  }

  std::vector<Op> ops_;
};

TEST_F(RetiredKey, AWriteThatIsLostAfterItsKeyWasCheckedIsFound) {
  perform({.f = "write", .key = "k", .value = 1}, 1);
  perform({.f = "read", .key = "k"}, 1);
  EXPECT_TRUE(checked().is_settled("k"));
  perform({.f = "read", .key = "k"}, {});
  EXPECT_TRUE(checked().is_violated());
}

TEST_F(RetiredKey, AReadMustNotRepeatAResponseThatWasOverwrittenSince) {
  perform({.f = "read", .key = "k"}, {});
  perform({.f = "write", .key = "k", .value = 1}, 1);
  EXPECT_FALSE(checked().is_violated());
  perform({.f = "read", .key = "k"}, {});
  EXPECT_TRUE(checked().is_violated());
}

TEST_F(RetiredKey, AnIndeterminateWriteMayTakeEffectLaterButOnlyForGood) {
  perform({.f = "write", .key = "k", .value = 1}, 1, 0, Kind::info);
  perform({.f = "read", .key = "k"}, {});
  EXPECT_TRUE(checked().is_settled("k"));
  perform({.f = "read", .key = "k"}, 1);
  EXPECT_FALSE(checked().is_violated());
  perform({.f = "read", .key = "k"}, {});
  EXPECT_TRUE(checked().is_violated());
}

TEST_F(RetiredKey, TheSameResponseAtARevisionBeforeItsWriteIsFound) {
  const Value entry = Value::List{"a", 1}, entries = Value::List(1, entry);
  perform({.f = "put", .key = "dir0", .value = entry}, entry, 5);
  perform({.f = "range", .key = "dir0"}, entries, 6);
  EXPECT_TRUE(checked().is_settled("dir0"));
  perform({.f = "range", .key = "dir0"}, entries, 4);
  EXPECT_TRUE(checked().is_violated());
}

}  // namespace
}  // namespace clew
