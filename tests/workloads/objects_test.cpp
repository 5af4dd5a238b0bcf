// Workloads of objects against a small store in memory, as it should be and with a mistake.

#include <gtest/gtest.h>

#include <map>
#include <string>

#include "harness/systems/read_modify_write.h"
#include "harness/systems/txn_parts.h"
#include "tests/support/calls.h"
#include "tests/support/played.h"
#include "tests/support/plugin.h"

namespace clew {
namespace {

using testing::make_plugin;
using testing::Played;

// What may go wrong with an acknowledged change.
enum class Mistake : std::uint8_t { none, lost, twice, half };

class Objects {
 public:
  explicit Objects(Mistake mistake) : mistake_(mistake) {}

  Completion perform(const Op& op) {
    if (op.f == "txn") return transact(op);
    Value& held = kept_[op.key];
    if (op.f == "read") return Completion::ok(held);
    Modified wanted = modify(op, held);
    if (!wanted.next) return Completion::ok(wanted.answer);
    const bool wrong = ++changes_ % 97 == 0;
    if (!wrong || mistake_ != Mistake::lost) held = *wanted.next;
    if (wrong && mistake_ == Mistake::twice) held = modify(op, held).next.value_or(held);
    // Whoever is not told must reckon with both.
    return changes_ % 31 == 0 ? Completion::info("lost") : Completion::ok(wanted.answer);
  }

 private:
  Completion transact(const Op& op) {
    std::vector<Value> seen;
    const auto parts = parts_of(op);
    for (const TxnPart& part : parts)
      if (!part.write && !part.value.is_nil() && kept_[op.key + part.key] != part.value)
        return Completion::fail(std::string(compare_failed));
    const bool wrong = ++changes_ % 97 == 0;
    for (const TxnPart& part : parts) {
      const bool skipped = wrong && mistake_ != Mistake::none && &part == &parts.back();
      if (part.write && !skipped) kept_[op.key + part.key] = part.value;
      seen.push_back(part.write ? part.value : kept_[op.key + part.key]);
    }
    return Completion::ok(with_values(op, seen));
  }

  const Mistake mistake_;
  int changes_ = 0;
  std::map<std::string, Value> kept_{};
};

Verdict judged(const std::string& workload, Mistake mistake) {
  const auto made = make_plugin<Workload>(workload);
  Objects store(mistake);
  const Played played(
      *made, [&](const Op& op) { return store.perform(op); }, std::chrono::seconds(1));
  const History history = played.history();
  EXPECT_GT(history.ops().size(), 1000U);
  Verdict worst;
  for (const auto& checker : made->checkers()) {
    Verdict verdict = check_safely(*checker, history, {}, {});
    if (verdict.outcome >= worst.outcome) worst = std::move(verdict);
  }
  return worst;
}

struct Found {
  std::string workload{};
  Mistake mistake{};
  std::string anomaly{};
};

class Workloads : public ::testing::TestWithParam<std::string> {};

TEST_P(Workloads, AStoreThatKeepsItsPromisesIsValid) {
  const Verdict verdict = judged(GetParam(), Mistake::none);
  EXPECT_EQ(verdict.outcome, Outcome::valid) << verdict.cause << verdict.reason;
}
INSTANTIATE_TEST_SUITE_P(Objects, Workloads,
                         ::testing::Values("set", "append", "counter", "queue", "bank",
                                           "write-skew"),
                         [](const auto& each) {
                           return each.param.substr(each.param.find('-') + 1);
                         });

TEST(ObjectWorkloads, AMistakeIsFoundAndHasAName) {
  for (const auto& [workload, mistake, anomaly] :
       {Found{"set", Mistake::lost, "lost-element"}, Found{"append", Mistake::lost, "lost-element"},
        Found{"append", Mistake::twice, "duplicate-element"},
        Found{"counter", Mistake::lost, "lost-increment"},
        Found{"counter", Mistake::twice, "counted-too-much"},
        Found{"queue", Mistake::lost, "empty-but-not"},
        Found{"queue", Mistake::twice, "out-of-order"},
        Found{"bank", Mistake::half, "half-transaction"}}) {
    const Verdict verdict = judged(workload, mistake);
    ASSERT_EQ(verdict.outcome, Outcome::invalid) << workload;
    ASSERT_FALSE(verdict.counterexamples.empty()) << workload;
    EXPECT_EQ(verdict.counterexamples[0].anomaly, anomaly)
        << workload << ": " << verdict.counterexamples[0].sentence;
  }
}

TEST(ObjectWorkloads, TwoTransactionsThatMissedEachOtherAreWriteSkew) {
  const Value x = parse_json(R"([["read","x",null],["read","y",null],["write","x",1]])");
  const Value y = parse_json(R"([["read","x",null],["read","y",null],["write","y",2]])");
  const Verdict verdict =
      make_plugin<Workload>("write-skew")
          ->checkers()
          .front()
          ->check(testing::history_of_calls({{0, 1, 3, "txn", x, x}, {1, 2, 4, "txn", y, y}}), {},
                  {});
  EXPECT_EQ(verdict.counterexamples.at(0).anomaly, "write-skew");
}

}  // namespace
}  // namespace clew
