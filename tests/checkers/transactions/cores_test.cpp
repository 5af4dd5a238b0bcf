#include <gtest/gtest.h>

#include <set>

#include "checkers/transactions/from_ops.h"
#include "checkers/transactions/txn_verdict.h"
#include "tests/checkers/transactions/all_commit_orders.h"
#include "tests/checkers/transactions/simulated_database.h"
#include "tests/checkers/transactions/written.h"

namespace clew::testing {
namespace {

// The transactions of `shown`. What the others wrote is struck from their reads, or any part of a
// history would be invalid by a garbage-read.
History listed_alone(const History& history, const Counterexample& shown, bool lists) {
  std::set<std::int64_t> listed;
  for (const ShownCall& call : shown.calls) listed.insert(call.index);
  const auto ops = history.ops();
  std::set<std::string> foreign;
  const auto write = [](const Value& key, const Value& value) {
    return to_json(key) + " " + to_json(value);
  };
  for (const Op& op : ops) {
    if (op.kind != Kind::invoke || listed.contains(op.index)) continue;
    for (const Value& step : op.value.as_list())
      if (step.as_list()[0] != "r") foreign.insert(write(step.as_list()[1], step.as_list()[2]));
  }
  std::vector<Op> kept;
  for (std::size_t i = 0; i < ops.size(); ++i) {
    if (ops[i].kind != Kind::invoke || !listed.contains(ops[i].index)) continue;
    Op invocation = ops[i], completion = ops[history.completion(i)];
    Value::List steps;
    for (const Value& step : (completion.kind == Kind::ok ? completion : ops[i]).value.as_list()) {
      Value::List items = step.as_list();
      const auto is_foreign = [&](const Value& value) {
        return foreign.contains(write(items[1], value));
      };
      if (lists && items[2].is_list()) {
        Value::List elements = items[2].as_list();
        std::erase_if(elements, is_foreign);
        items[2] = std::move(elements);
      }
      if (!is_foreign(items[2])) steps.emplace_back(std::move(items));
    }
    invocation.value = completion.value = std::move(steps);
    kept.insert(kept.end(), {invocation, completion});
  }
  return History(std::move(kept));
}

Verdict verdict_at(const History& history, bool lists, txn::Level level) {
  const Datatype datatype = lists ? Datatype::list_append : Datatype::rw_register;
  return txn::verdict_of(txn::from_ops(history.ops(), datatype), txn::name_of(level), {}, {});
}

// Returns how many counterexamples list more than their cycle.
int expect_each_invalid_alone(const History& history, bool lists, txn::Level level) {
  int longer = 0;
  for (const Counterexample& shown : verdict_at(history, lists, level).counterexamples) {
    const History alone = listed_alone(history, shown, lists);
    const Verdict again = verdict_at(alone, lists, level);
    const auto names = [&](const std::string& anomaly) {
      return again.reason.find(anomaly) != std::string::npos;
    };
    // A read of the reader's own later append has either name, by whether its list has an order.
    const bool same = names(shown.anomaly) || (shown.anomaly == "internal" && names("future-read"));
    EXPECT_TRUE(again.outcome == Outcome::invalid && (same || !shown.cycle.empty()))
        << txn::name_of(level) << ": " << shown.sentence << "\n"
        << jsonl_of(alone.ops());
    longer += !shown.cycle.empty() && shown.calls.size() > shown.cycle.size() ? 1 : 0;
  }
  return longer;
}

TEST(Cores, TheListedTransactionsOfSmallHistoriesAreInvalidByThemselves) {
  int longer = 0;
  for (int i = 0; i < 4000 && !HasFailure(); ++i) {
    SCOPED_TRACE("history " + std::to_string(i));
    Rng rng = Rng::stream(6, std::to_string(i));
    const bool lists = i % 2 == 0;
    const History history(ops_of(small_history(rng, lists)));
    longer += expect_each_invalid_alone(history, lists, rng.pick(all_levels()));
  }
  EXPECT_GT(longer, 50);
}

TEST(Cores, TheListedTransactionsOfLongerHistoriesAreInvalidByThemselves) {
  int longer = 0;
  for (int i = 0; i < 400 && !HasFailure(); ++i) {
    SCOPED_TRACE("history " + std::to_string(i));
    Rng rng = Rng::stream(7, std::to_string(i));
    const bool lists = rng.chance(0.3);
    const History history(simulated(
        {.datatype = lists ? Datatype::list_append : Datatype::rw_register,
         .base = rng.pick<txn::Base>({txn::Base::snapshot_isolation, txn::Base::read_committed}),
         .txns = 10 + rng.below(70),
         .clients = 2 + rng.below(6),
         .live_keys = 2 + rng.below(6),
         .unknown = rng.chance(0.5) ? 0.2 : 0,
         .stale = rng.chance(0.5) ? 0.3 : 0,
         .read_first = rng.chance(0.3)},
        rng));
    longer += expect_each_invalid_alone(history, lists, rng.pick(all_levels()));
  }
  EXPECT_GT(longer, 50);
}

TEST(Cores, OfALongRunOfUpdatesOnlyTheVersionThatWasReadIsListed) {
  std::vector<Written> txns{{"[:w 1 0]"}};
  for (int i = 0; i < 200; ++i)
    txns.push_back({"[:r 1 " + std::to_string(i) + "] [:w 1 " + std::to_string(i + 1) + "]"});
  txns.push_back({"[:r 1 199]"});
  const Verdict verdict = certify_written(txns, "strict-serializable").verdict;
  ASSERT_EQ(verdict.counterexamples.size(), 1U);
  std::vector<std::int64_t> listed;
  for (const ShownCall& call : verdict.counterexamples[0].calls) listed.push_back(call.index / 2);
  EXPECT_EQ(listed, (std::vector<std::int64_t>{199, 200, 201}));
}

}  // namespace
}  // namespace clew::testing
