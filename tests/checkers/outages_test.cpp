// Long keys with slow calls, writes that take effect late, few values, and defects near their end.

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <map>
#include <set>

#include "tests/checkers/simulated_calls.h"

namespace clew {
namespace {

using testing::responded;
using testing::SimulatedStore;
using testing::Turn;

SimulatedStore few_additions() {
  return [sum = std::int64_t{0}](const Turn& turn) mutable {
    if (turn.rng.chance(0.4)) return responded("read", {}, sum);
    const std::int64_t amount = turn.rng.between(1, 5);
    if (!turn.lost) sum += amount;
    return responded("add", amount, amount);
  };
}

SimulatedStore few_elements() {
  return [elements = std::set<std::int64_t>()](const Turn& turn) mutable {
    const std::int64_t element = turn.rng.between(1, 8), kind = turn.rng.between(0, 9);
    if (kind == 0) return responded("read", {}, Value::List(elements.begin(), elements.end()));
    if (kind <= 3) return responded("contains", element, elements.contains(element));
    if (!turn.lost && kind <= 6) elements.insert(element);
    if (!turn.lost && kind > 6) elements.erase(element);
    return responded(kind <= 6 ? "add" : "remove", element, element);
  };
}

SimulatedStore repeated_messages() {
  return [queue = std::deque<Value>()](const Turn& turn) mutable {
    if (turn.rng.chance(0.5)) {
      const Value message = turn.rng.between(10, 500);
      if (!turn.lost) queue.push_back(message);
      return responded("enqueue", message, message);
    }
    const Value first = queue.empty() ? Value() : queue.front();
    if (!turn.lost && !queue.empty()) queue.pop_front();
    return responded("dequeue", {}, first);
  };
}

SimulatedStore few_pieces() {
  return [text = std::string()](const Turn& turn) mutable {
    if (turn.rng.chance(0.4)) return responded("get", {}, text);
    const std::string piece = "x" + std::to_string(turn.rng.between(1, 5)) + "y";
    const bool puts = turn.rng.chance(0.2);
    if (!turn.lost) text = (puts ? "" : text) + piece;
    return responded(puts ? "put" : "append", piece, piece);
  };
}

Value step_on(const char* f, std::int64_t cell, const Value& value = {}) {
  return Value::List{f, cell, value};
}

SimulatedStore few_values_in_transactions() {
  return [values = std::map<std::int64_t, Value>()](const Turn& turn) mutable {
    const std::int64_t read = turn.rng.between(0, 3), written = turn.rng.between(0, 3);
    const Value seen = values[read], next = turn.rng.between(1, 5);
    if (!turn.lost) values[written] = next;
    return responded("txn", Value::List{step_on("read", read), step_on("write", written, next)},
                     Value::List{step_on("read", read, seen), step_on("write", written, next)});
  };
}

SimulatedStore few_values_in_a_register() {
  return [value = Value()](const Turn& turn) mutable {
    if (turn.rng.chance(0.4)) return responded("read", {}, value);
    const Value next = turn.rng.between(1, 5);
    if (!turn.lost) value = next;
    return responded("write", next, next);
  };
}

// One call in 100 is slow, and the timeouts have taken effect long after their invocation.
std::vector<testing::Called> with_outages(const SimulatedStore& store, std::uint64_t number = 0) {
  Rng rng(testing::property_seed(2 + number));
  std::vector<testing::Called> calls =
      testing::simulated_calls(SimulatedStore(store), false, rng.next());  // A store has state.
  for (testing::Called& call : calls) {
    const bool is_slow = call.end == Kind::ok && rng.chance(0.01);
    if (is_slow || call.end == Kind::info) call.from -= rng.between(0, 5000);
    if (is_slow) call.to += rng.between(0, 5000);
  }
  return calls;
}

// Its calls follow one another, after all others.
void append(std::vector<testing::Called>& calls, std::vector<testing::Called> more) {
  for (testing::Called& call : more) {
    call.process = std::ssize(calls);
    call.from = 10 * call.process + 10'000;
    call.to = call.from + 5;
    calls.push_back(std::move(call));
  }
}

testing::Called timed_out(testing::Called call) {
  call.end = Kind::info;
  return call;
}

struct OutageCase {
  std::string name, model;
  SimulatedStore store;
  std::vector<testing::Called> applied_twice{};
};

class Outages : public ::testing::TestWithParam<OutageCase> {};

// The likely order is a heuristic. With few values in a kv, it gives up on about one in ten.
TEST_P(Outages, MostValidHistoriesNeedNoExhaustiveSearch) {
  constexpr std::uint64_t wanted = 4, most_histories = 8;
  std::uint64_t found = 0;
  for (std::uint64_t i = 0; i < most_histories && found < wanted; ++i) {
    const std::vector<testing::Called> calls = with_outages(GetParam().store, i);
    const Verdict verdict =
        linearizable_by_name(GetParam().model)
            ->check(testing::history_of_calls(calls), {.time = std::chrono::seconds(20)}, {});
    ASSERT_NE(verdict.outcome, Outcome::invalid) << "history " << i;
    if (verdict.outcome != Outcome::valid || verdict.keys.at(0).engine != "likely-order") continue;
    if (found++ == 0) testing::certified_verdict(GetParam().model, calls);
  }
  EXPECT_EQ(found, wanted);
}

TEST_P(Outages, AWriteThatTakesEffectTwiceNeedsNoSearch) {
  std::vector<testing::Called> calls = with_outages(GetParam().store);
  append(calls, GetParam().applied_twice);
  const Verdict verdict = testing::certified_verdict(GetParam().model, calls);
  ASSERT_EQ(verdict.outcome, Outcome::invalid);
  EXPECT_EQ(verdict.keys.at(0).configurations, 0U);
  EXPECT_LE(std::ranges::count(verdict.counterexamples.at(0).calls, Kind::ok, &ShownCall::outcome),
            4);
}

std::vector<testing::Called> written_twice(const char* write, const char* read) {
  return {timed_out(responded(write, "p", "p")), responded(read, {}, "p"),
          responded(write, "q", "q"), responded(read, {}, "p")};
}

testing::Called transaction(const char* f, const Value& value) {
  const bool writes = std::string_view(f) == "write";
  return responded("txn", Value::List{step_on(f, 0, writes ? value : Value())},
                   Value::List{step_on(f, 0, value)});
}

std::vector<testing::Called> delivered_twice() {
  return {timed_out(responded("enqueue", 9, 9)), responded("dequeue", {}, 9),
          responded("dequeue", {}, 9)};
}

INSTANTIATE_TEST_SUITE_P(
    Models, Outages,
    ::testing::Values(OutageCase{"register", "cas-register", few_values_in_a_register(),
                                 written_twice("write", "read")},
                      OutageCase{"rewritten",
                                 "cas-register",
                                 few_values_in_a_register(),
                                 {timed_out(responded("write", "p", "p")),
                                  responded("read", {}, "p"), responded("write", "p", "p"),
                                  responded("write", "q", "q"), responded("read", {}, "p")}},
                      OutageCase{"kv", "kv", few_pieces(), written_twice("put", "get")},
                      OutageCase{"transactions",
                                 "multi-register",
                                 few_values_in_transactions(),
                                 {timed_out(transaction("write", 9)), transaction("read", 9),
                                  transaction("write", 8), transaction("read", 9)}},
                      OutageCase{"set",
                                 "set",
                                 few_elements(),
                                 {timed_out(responded("add", 9, 9)), responded("contains", 9, true),
                                  responded("remove", 9, 9), responded("contains", 9, true)}},
                      OutageCase{"counter",
                                 "counter",
                                 few_additions(),
                                 {timed_out(responded("add", 1'000'000, {})),
                                  responded("read", {}, 2'000'000)}},
                      OutageCase{"fifo", "fifo-queue", repeated_messages(), delivered_twice()},
                      OutageCase{"bag", "unordered-queue", repeated_messages(), delivered_twice()}),
    [](const auto& each) { return each.param.name; });

// Each of two transactions reads what the other overwrites. Every value has a source.
TEST(LocalProof, FindsAWriteSkewAtTheEndOfALongKey) {
  std::vector<testing::Called> calls =
      testing::simulated_calls(few_values_in_transactions(), false);
  const auto skewed = [](std::int64_t read, std::int64_t written) {
    return responded("txn", Value::List{step_on("read", read), step_on("write", written, 9)},
                     Value::List{step_on("read", read, 8), step_on("write", written, 9)});
  };
  const Value both = Value::List{step_on("write", 0, 8), step_on("write", 1, 8)};
  append(calls, {responded("txn", both, both), skewed(0, 1), skewed(1, 0)});
  calls[calls.size() - 2].to = calls.back().to;
  const Verdict verdict = testing::certified_verdict("multi-register", calls);
  ASSERT_EQ(verdict.outcome, Outcome::invalid);
  EXPECT_EQ(verdict.keys.at(0).engine, "local-proof");
  EXPECT_EQ(verdict.counterexamples.at(0).calls.size(), 3U);
}

}  // namespace
}  // namespace clew
