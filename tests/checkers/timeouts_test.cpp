// Long histories with timeouts, which an exhaustive search cannot decide.

#include <gtest/gtest.h>

#include <map>

#include "checkers/explain/budgeted_calls.h"
#include "tests/checkers/simulated_calls.h"
#include "tests/support/named_model.h"

namespace clew {
namespace {

using testing::long_length;
using testing::responded;
using testing::SimulatedStore;
using testing::Turn;

SimulatedStore simulated_counter(std::int64_t loss) {
  return [loss, sum = std::int64_t{0}](const Turn& turn) mutable {
    if (turn.step % 3 == 0) return responded("read", {}, sum - (turn.defect ? loss : 0));
    const std::int64_t amount = turn.rng.between(1, 5);
    if (!turn.lost) sum += amount;
    return responded("add", amount, amount);
  };
}

SimulatedStore simulated_versions() {
  return [value = Value(), version = std::int64_t{0}](const Turn& turn) mutable {
    if (turn.step % 3 == 0)
      return responded("read", {}, Value::List{value, version - (turn.defect ? 12 : 0)});
    const Value next = turn.rng.between(1, 5), old = value;
    if (!turn.lost) {
      value = next;
      ++version;
    }
    const Value response = Value::object({{"version", version}});
    return turn.step % 3 == 1 ? responded("write", next, response)
                              : responded("cas", Value::List{old, next}, response);
  };
}

SimulatedStore simulated_set() {
  return [elements = Value::List()](const Turn& turn) mutable {
    if (turn.step + 1 == long_length) return responded("read", {}, elements);
    if (!turn.lost && !turn.defect) elements.emplace_back(turn.step);
    return responded("add", turn.step, turn.step);
  };
}

// With the defect, a client keeps the lock for a while, and halfway another gets it too.
SimulatedStore simulated_lock(bool fenced) {
  return [fenced, holder = Value(), keeps = 0](const Turn& turn) mutable {
    if (turn.defect) keeps = 40;
    if (!holder.is_nil() && keeps == 0) return responded("release", std::exchange(holder, {}), {});
    if (!holder.is_nil() && --keeps != 20) return responded("acquire", "other", false);
    const Value owner = turn.step % 13;
    holder = turn.times_out ? Value() : owner;
    return responded("acquire", owner, fenced ? Value(turn.step + 1) : Value());
  };
}

SimulatedStore simulated_transactions() {
  return [values = std::map<std::int64_t, Value>()](const Turn& turn) mutable {
    const std::int64_t read = turn.defect ? 0 : turn.rng.between(0, 2), written = turn.step % 3;
    const Value::List write{"write", written, turn.step};
    const Value seen = turn.defect ? Value(0) : values[read];
    if (!turn.lost) values[written] = turn.step;
    return responded("txn", Value::List{Value::List{"read", read, Value()}, write},
                     Value::List{Value::List{"read", read, seen}, write});
  };
}

struct LongCase {
  std::string name, model;
  SimulatedStore store;
  std::string anomaly;
};

class LongWithTimeouts : public ::testing::TestWithParam<LongCase> {
 protected:
  static Verdict certified_verdict(bool defect) {
    return testing::certified_verdict(GetParam().model,
                                      testing::simulated_calls(GetParam().store, defect));
  }
};

TEST_P(LongWithTimeouts, AValidHistoryTakesFewStepsForEachCall) {
  const Verdict verdict = certified_verdict(false);
  ASSERT_EQ(verdict.outcome, Outcome::valid);
  EXPECT_NE(verdict.keys.at(0).engine, "frontier");
  EXPECT_LT(verdict.keys.at(0).configurations, 500U * long_length);
}

TEST_P(LongWithTimeouts, APlainViolationNeedsNoSearchAndIsShownByFewCalls) {
  const Verdict verdict = certified_verdict(true);
  ASSERT_EQ(verdict.outcome, Outcome::invalid);
  EXPECT_EQ(verdict.keys.at(0).configurations, 0U);
  const Counterexample& shown = verdict.counterexamples.at(0);
  EXPECT_EQ(shown.anomaly, GetParam().anomaly) << shown.sentence;
  EXPECT_LE(shown.calls.size(), 3U);
  EXPECT_FALSE(shown.blocked.empty());
}

INSTANTIATE_TEST_SUITE_P(
    Models, LongWithTimeouts,
    ::testing::Values(
        LongCase{"counter", "counter", simulated_counter(1000), "lost-increment"},
        LongCase{"counter_within_bounds", "counter", simulated_counter(70), "non-monotonic-read"},
        LongCase{"versions", "versioned-register", simulated_versions(), "stale-read"},
        LongCase{"set", "set", simulated_set(), "lost-element"},
        LongCase{"transactions", "multi-register", simulated_transactions(), "stale-read"},
        LongCase{"mutex", "mutex", simulated_lock(false), "two-holders"},
        LongCase{"owners", "owner-mutex", simulated_lock(false), "two-holders"},
        LongCase{"tokens", "fenced-lock", simulated_lock(true), "two-holders"}),
    [](const auto& each) { return each.param.name; });

// The second read lacks an increment. It is within the bounds, and not below the first read.
TEST(Limits, AViolationStandsIfItsConfirmationReachesALimit) {
  constexpr std::int64_t increments = 2000, end = 10 * increments;
  std::vector<testing::Called> calls{{1, 0, 1, "increment", {}, {}, Kind::info}};
  for (std::int64_t i = 0; i < increments; ++i)
    calls.push_back({0, 10 * i, 10 * i + 5, "increment"});
  calls.push_back({0, end, end + 1, "read", {}, increments + 1});
  calls.push_back({0, end + 2, end + 3, "increment"});
  calls.push_back({0, end + 4, end + 5, "read", {}, increments + 1});
  const Verdict verdict = linearizable_by_name("counter")->check(testing::history_of_calls(calls),
                                                                 {.memory_bytes = 1000}, {});
  ASSERT_EQ(verdict.outcome, Outcome::invalid);
  EXPECT_EQ(verdict.counterexamples.at(0).let_then.back(),
            "A second search reached its limit before it could confirm this.");
}

TEST(Limits, NamingAnAnomalyEndsWithTheBudgetUnlessItIsQuick) {
  const Budget spent{.deadline = Clock::now()};
  const auto count_triples = [&](std::size_t size) {
    const std::vector<std::size_t> ones(size, 1);
    const BudgetedCalls calls(ones, spent);
    std::size_t count = 0;
    for (const std::size_t a : calls)
      for (const std::size_t b : calls)
        for (const std::size_t c : calls) count += a * b * c;
    return count;
  };
  EXPECT_EQ(count_triples(20), 8000U);
  EXPECT_THROW(count_triples(100'000), BudgetSpent);
}

}  // namespace
}  // namespace clew
