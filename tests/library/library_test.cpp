#include <clew/gtest.h>
#include <gtest/gtest-spi.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cmath>
#include <fstream>
#include <latch>
#include <map>
#include <mutex>
#include <numeric>
#include <random>
#include <sstream>
#include <thread>

namespace {

using clew::Value;
using clew::Verdict;
namespace models = clew::models;

struct Stack {
  static constexpr std::array operations{"push", "pop"};
  std::vector<int> items{};

  Value apply(const clew::Operation& op) {
    if (op.name == "push") {
      items.push_back(op.argument.as<int>());
      return {};
    }
    if (items.empty()) return {};
    const int top = items.back();
    items.pop_back();
    return top;
  }
  Value describe() const { return items; }
  bool operator==(const Stack&) const = default;
};

template <class Work>
void on_threads(int count, const Work& work) {
  std::latch start(count);
  std::vector<std::jthread> threads;
  threads.reserve(static_cast<std::size_t>(count));
  for (int i = 0; i < count; ++i)
    threads.emplace_back([&, i] {
      start.arrive_and_wait();
      work(i);
    });
}

void expect_result(const clew::Result& result, Verdict verdict, const std::string& text) {
  EXPECT_EQ(result.verdict, verdict) << result.message;
  EXPECT_FALSE(result);
  EXPECT_NE(result.message.find(text), std::string::npos) << result.message;
}

// "bump" secretly adds 1 or 2; "take" removes and returns any positive amount that is there.
struct Jar {
  static constexpr std::array operations{"bump", "take", "read"};
  int count = 0;

  std::vector<Jar> step(const clew::Operation& op, const Value* result) const {
    if (op.name == "bump") return {{count + 1}, {count + 2}};
    std::vector<Jar> next;
    if (op.name == "read" && (result == nullptr || result->as<int>() == count))
      next.push_back(*this);
    for (int amount = 1; op.name == "take" && amount <= count; ++amount)
      if (result == nullptr || *result == Value(amount)) next.push_back({count - amount});
    return next;
  }
  Value describe() const { return count / 2; }  // Different states with one hash must stay apart.
  bool operator==(const Jar&) const = default;
};

struct JarCall {
  static constexpr int never = 1000;
  clew::Operation op{};
  Value result{};
  int invoked = 0, returned = never;
};

bool jar_has_order(const Jar& state, const std::vector<JarCall>& left) {
  int first_return = JarCall::never;
  for (const JarCall& call : left) first_return = std::min(first_return, call.returned);
  if (first_return == JarCall::never) return true;
  for (const JarCall& call : left) {
    if (call.invoked > first_return) continue;
    std::vector<JarCall> rest = left;
    rest.erase(rest.begin() + (&call - left.data()));
    for (const Jar& next :
         state.step(call.op, call.returned == JarCall::never ? nullptr : &call.result))
      if (jar_has_order(next, rest)) return true;
  }
  return false;
}

TEST(LibraryNondeterministicModel, AgreesWithBruteForce) {
  std::mt19937 random(1);
  int valid = 0;
  constexpr int rounds = 3000;
  for (int round = 0; round < rounds; ++round) {
    clew::History history(16);
    history.record("bump", [] {});
    std::vector<JarCall> calls{{.op = {.name = "bump"}, .returned = 1}};
    std::map<std::size_t, clew::Call> open;
    for (int time = 2; time < 14; ++time) {
      if (calls.size() < 7 && (open.empty() || random() % 2 == 0)) {
        const char* name = Jar::operations.at(random() % 3);
        open.emplace(calls.size(), history.invoke(name));
        calls.push_back({.op = {.name = name}, .invoked = time});
      } else if (!open.empty()) {
        const auto ending = std::next(open.begin(), static_cast<int>(random() % open.size()));
        JarCall& call = calls[ending->first];
        if (random() % 5 != 0) {
          call.returned = time;
          if (call.op.name != "bump") call.result = random() % 4;
          ending->second.ok(call.result);
        }
        open.erase(ending);
      }
    }
    const bool expected = jar_has_order({}, calls);
    const clew::Result result = clew::check(history, Jar{});
    ASSERT_EQ(result.verdict, expected ? Verdict::linearizable : Verdict::not_linearizable)
        << round << ": " << result.message;
    ASSERT_EQ(result.message.find("Cannot be placed") == std::string::npos, expected) << round;
    valid += expected ? 1 : 0;
  }
  EXPECT_GT(valid, rounds / 10);
  EXPECT_LT(valid, rounds - rounds / 10);
}

TEST(LibraryNondeterministicModel, LimitsAndExceptionsAreNoVerdict) {
  clew::History history;
  for (int i = 0; i < 100; ++i) history.record("bump", [] {});
  EXPECT_LINEARIZABLE(history, Jar{});
  expect_result(clew::check(history, Jar{}, {.memory_bytes = 5000}), Verdict::unknown,
                "memory limit");
  history.record("read", [] { return "many"; });
  expect_result(clew::check(history, Jar{}), Verdict::error, "the model threw on 'read'");
}

TEST(LibraryValue, ConvertsOrdinaryTypes) {
  EXPECT_EQ(to_string(Value(std::map<int, std::optional<std::string>>{{1, "a"}, {2, {}}})),
            R"([[1 "a"] [2 nil]])");
  EXPECT_EQ(to_string(Value(std::tuple(true, 0.5, UINT64_MAX))), "[true 0.5 18446744073709551615]");
  EXPECT_EQ(Value(7U), Value(std::int8_t{7}));
  EXPECT_EQ(Value{7}, Value(7));
  EXPECT_NE(Value(UINT64_MAX), Value(-1));
  EXPECT_NE(Value(1), Value(true));
  EXPECT_EQ(Value(1, "b")[1].as<std::string>(), "b");
  EXPECT_THROW(Value(1, 2)[2], std::invalid_argument);
  EXPECT_THROW(Value(-1).as<unsigned>(), std::invalid_argument);
  EXPECT_THROW(Value("1").as<int>(), std::invalid_argument);
  static_assert(!std::is_convertible_v<int*, Value>);
}

// The last result of each history is right, or wrong.
TEST(LibraryBuiltIn, EveryModelAcceptsACorrectHistoryAndCatchesAWrongResult) {
  struct Step {
    const char* name;
    Value argument{}, result{};
  };
  struct Case {
    std::string_view model;
    std::vector<Step> steps;
    Value wrong;
  };
  const auto txn = [](const char* f, Value value) {
    return Value(Value::List{Value(f, "x", std::move(value))});
  };
  const std::vector<Case> cases{
      {models::cas_register, {{"write", 1}, {"cas", {1, 2}, true}}, false},
      {models::cas_register, {{"write", 1}, {"cas", {3, 2}, false}}, true},
      {models::rw_register, {{"write", 1}, {"write", 2}, {"read", {}, 2}}, 1},
      {models::versioned_register, {{"write", 5, {5, 1}}, {"read", {}, {5, 1}}}, {5, 2}},
      {models::versioned_register, {{"write", 5}, {"cas-version", {1, 6}, true}}, false},
      {models::multi_register,
       {{"txn", txn("w", 1), txn("w", 1)},
        {"txn", txn("w", 2), false},
        {"txn", txn("r", {}), txn("r", 1)}},
       txn("r", 2)},
      {models::multi_register_0, {{"txn", txn("r", {}), txn("r", 0)}}, txn("r", 1)},
      {models::kv, {{"put", "a"}, {"append", "b"}, {"get", {}, "ab"}}, "a"},
      {models::mutex, {{"acquire"}, {"acquire", {}, false}}, true},
      {models::owner_mutex, {{"acquire", "a"}, {"release", "b", false}}, true},
      {models::fenced_lock, {{"acquire", "a", 5}, {"release", "a"}, {"acquire", "b", 6}}, 4},
      {models::fifo_queue, {{"enqueue", 1}, {"enqueue", 2}, {"dequeue", {}, 1}}, 2},
      {models::unordered_queue, {{"enqueue", 1}, {"enqueue", 2}, {"dequeue", {}, 2}}, {}},
      {models::set, {{"add", 1, true}, {"add", 1, false}}, true},
      {models::counter, {{"increment"}, {"add-and-get", 2, 3}}, 2},
      {models::append_list, {{"append", 1}, {"append", 2}, {"read", {}, {1, 2}}}, {2, 1}},
  };
  for (const Case& each : cases) {
    clew::History right, wrong;
    for (const Step& step : each.steps) {
      right.key("k").invoke(step.name, step.argument).ok(step.result);
      wrong.key("k")
          .invoke(step.name, step.argument)
          .ok(&step == &each.steps.back() ? each.wrong : step.result);
    }
    SCOPED_TRACE(each.model);
    EXPECT_LINEARIZABLE(right, each.model);
    expect_result(clew::check(wrong, each.model), Verdict::not_linearizable, "Cannot be placed");
  }
}

TEST(LibraryBuiltIn, AMinimisedResultAlsoShowsTheRecordedOne) {
  clew::History history;
  for (const char* text : {"lost", "kept"}) history.key(1).invoke("append", text).ok();
  history.key(1).invoke("get").ok("kept");
  expect_result(clew::check(history, "kv"), Verdict::not_linearizable, R"((it returned "kept";)");
}

// Each result fixes the operation's place, so any wrong order of two events would show.
TEST(LibraryRecorder, NeverOrdersOperationsThatOverlapped) {
  clew::History history;
  std::atomic<int> counter{0};
  on_threads(4, [&](int) {
    for (int i = 0; i < 10'000; ++i) history.record("add-and-get", 1, [&] { return ++counter; });
  });
  EXPECT_LINEARIZABLE(history, models::counter);
}

TEST(LibraryRecorder, OrdersOperationsOfDifferentThreadsThatDidNotOverlap) {
  clew::History history;
  on_threads(1, [&](int) { history.record("write", 1, [] {}); });
  on_threads(1, [&](int) { history.record("read", [] { return std::optional<int>(); }); });
  EXPECT_NONFATAL_FAILURE(EXPECT_LINEARIZABLE(history, "register"), "[2, 3] client 1: read -> nil");
}

TEST(LibraryRecorder, AnOperationThatThrowsMayTakeEffectLaterButAFailedOneMayNot) {
  for (const bool failed : {false, true}) {
    clew::History history;
    if (failed) {
      history.invoke("write", 1).fail();
    } else {
      EXPECT_THROW(history.record("write", 1, [] { throw std::runtime_error("timeout"); }),
                   std::runtime_error);
    }
    history.invoke("read").ok();
    history.invoke("read").ok(1);
    EXPECT_EQ(clew::check(history, "register").verdict,
              failed ? Verdict::not_linearizable : Verdict::linearizable);
  }
}

TEST(LibraryRecorder, AnOperationThatHangsIsInfo) {
  clew::History history;
  std::latch started(1), released(1);
  const std::jthread hanging([&] {
    history.record("push", 1, [&] {
      started.count_down();
      released.wait();
    });
  });
  started.wait();
  history.invoke("pop").ok(1);
  EXPECT_LINEARIZABLE(history, Stack{});
  std::ostringstream file;
  history.write_jsonl(file);
  EXPECT_NE(file.str().find(R"("type":"info","f":"push")"), std::string::npos) << file.str();
  released.count_down();
}

TEST(LibraryRecorder, AnotherThreadMayCompleteACallOnce) {
  clew::History history;
  clew::Call write = history.invoke("write", 1);
  history.invoke("read").ok();
  on_threads(1, [&](int) { write.ok(); });
  history.invoke("read").ok(1);
  EXPECT_LINEARIZABLE(history, "register");
  EXPECT_THROW(write.ok(), std::logic_error);
}

TEST(LibraryRecorder, KeysOfDifferentTypesStayApart) {
  clew::History history;
  history.key(1).invoke("put", 5).ok();
  history.key("1").invoke("get").ok(5);
  EXPECT_EQ(clew::check(history, "kv").verdict, Verdict::not_linearizable);
}

TEST(LibraryOwnModel, AcceptsALockedStack) {
  clew::History history;
  std::mutex mutex;
  Stack stack;
  on_threads(3, [&](int thread) {
    for (int i = 0; i < 500; ++i) {
      const clew::Operation op{i % 2 == 0 ? "push" : "pop", {}, i % 2 == 0 ? thread : Value()};
      history.record(op.name, op.argument, [&] {
        const std::lock_guard lock(mutex);
        return stack.apply(op);
      });
    }
  });
  EXPECT_LINEARIZABLE(history, Stack{});
}

TEST(LibraryOwnModel, ShowsTheFirstWrongResponseOfALongHistory) {
  clew::History history;
  for (int i = 0; i < 3000; ++i) {
    history.invoke("push", i).ok();
    history.invoke("pop").ok(i == 2500 ? 7 : i);
  }
  // Under a sanitizer the explanation takes longer than the default allows.
  const clew::Result result = clew::check(history, Stack{}, {.time = std::chrono::minutes(20)});
  expect_result(result, Verdict::not_linearizable, "push 2500  => [2500]");
  expect_result(result, Verdict::not_linearizable, "[10002, 10003] client 0: pop -> 7: ");
  EXPECT_LT(std::ranges::count(result.message, '\n'), 30);
}

TEST(LibraryOwnModel, EachKeyStartsFromTheGivenState) {
  clew::History history;
  for (const int key : {1, 2}) history.key(key).invoke("pop").ok(9);
  EXPECT_LINEARIZABLE(history, Stack{{8, 9}});
  EXPECT_NONFATAL_FAILURE(EXPECT_LINEARIZABLE(history, Stack{}), "2 of 2 keys fail");
}

struct Interval {
  clew::Operation op{};
  Value result{};
  int begin = 0, end = 0;
};

bool some_permutation_works(const std::vector<Interval>& calls) {
  std::vector<std::size_t> order(calls.size());
  std::iota(order.begin(), order.end(), 0);
  do {
    Stack stack;
    int latest = 0;
    if (std::ranges::all_of(order, [&](std::size_t i) {
          latest = std::max(latest, calls[i].begin);
          return calls[i].end > latest && stack.apply(calls[i].op) == calls[i].result;
        }))
      return true;
  } while (std::next_permutation(order.begin(), order.end()));
  return false;
}

TEST(LibraryOwnModel, AgreesWithBruteForce) {
  const unsigned seed = std::random_device()();
  std::mt19937 random(seed);
  std::map<bool, int> outcomes;
  for (int round = 0; round < 1000; ++round) {
    std::vector<Interval> calls(5);
    for (Interval& call : calls) {
      const auto item = random() % 3;
      call = random() % 2 == 0 ? Interval{{"push", {}, 1 + item % 2}}
                               : Interval{{"pop"}, item == 0 ? Value() : item};
    }
    std::vector<std::size_t> events{0, 0, 1, 1, 2, 2, 3, 3, 4, 4};
    std::shuffle(events.begin(), events.end(), random);
    clew::History history;
    std::map<std::size_t, clew::Call> open;
    int time = 0;
    for (const std::size_t i : events) {
      if (open.contains(i)) {
        open.at(i).ok(calls[i].result);
        calls[i].end = ++time;
      } else {
        open.emplace(i, history.invoke(calls[i].op.name, calls[i].op.argument));
        calls[i].begin = ++time;
      }
    }
    const bool valid = some_permutation_works(calls);
    ++outcomes[valid];
    const clew::Result result = clew::check(history, Stack{});
    ASSERT_EQ(result.verdict, valid ? Verdict::linearizable : Verdict::not_linearizable)
        << "seed " << seed << "\n"
        << result.message;
    ASSERT_EQ(result.message.find("Cannot be placed") == std::string::npos, valid)
        << "seed " << seed;
  }
  EXPECT_EQ(outcomes.size(), 2U);
}

TEST(LibraryFailure, AHistoryWithoutResults) {
  clew::History history;
  EXPECT_NONFATAL_FAILURE(EXPECT_LINEARIZABLE(history, "register"), "empty");
  EXPECT_NONFATAL_FAILURE(EXPECT_LINEARIZABLE(history, Stack{}), "empty");
  (void)history.invoke("write", 1);
  history.invoke("write", 2).fail();
  EXPECT_NONFATAL_FAILURE(EXPECT_LINEARIZABLE(history, "register"), "no operation completed");
}

TEST(LibraryFailure, AssertReturnsFromTheTest) {
  EXPECT_FATAL_FAILURE(
      {
        const clew::History history;
        ASSERT_LINEARIZABLE(history, "register") << "my note";
        ADD_FAILURE();
      },
      "my note");
}

TEST(LibraryFailure, AnUnknownOperationOrModel) {
  clew::History history;
  history.invoke("push", 1).ok();
  history.invoke("peek").fail();
  EXPECT_NONFATAL_FAILURE(EXPECT_LINEARIZABLE(history, Stack{}), "operation 'peek'");
  EXPECT_NONFATAL_FAILURE(EXPECT_LINEARIZABLE(history, "set"), "operation 'push'");
  EXPECT_NONFATAL_FAILURE(EXPECT_LINEARIZABLE(history, "stack"), "model 'stack'");
}

TEST(LibraryFailure, AnOverflow) {
  for (const int operations : {10, 11, 1000}) {
    clew::History history(10);
    int ran = 0;
    for (int i = 0; i < operations; ++i) history.record("increment", [&] { ++ran; });
    EXPECT_EQ(ran, operations);
    if (operations == 10) {
      EXPECT_LINEARIZABLE(history, "counter");
      continue;
    }
    EXPECT_NONFATAL_FAILURE(EXPECT_LINEARIZABLE(history, "counter"), "overflowed");
    std::ostringstream file;
    EXPECT_THROW(history.write_jsonl(file), std::runtime_error);
  }
}

TEST(LibraryFailure, AnUnknownVerdict) {
  clew::History history;
  history.invoke("push", 1).ok();
  const clew::Limits no_time{.time = {}};
  EXPECT_EQ(clew::check(history, Stack{}, no_time).verdict, Verdict::unknown);
  EXPECT_NONFATAL_FAILURE(EXPECT_LINEARIZABLE(history, Stack{}, no_time), "verdict is unknown");
  EXPECT_LINEARIZABLE(history, Stack{}, {.time = std::chrono::milliseconds::max()});
  clew::History counts;
  counts.invoke("increment").ok();
  EXPECT_NONFATAL_FAILURE(EXPECT_LINEARIZABLE(counts, "counter", no_time), "verdict is unknown");
}

TEST(LibraryFailure, AModelThatThrows) {
  clew::History history;
  history.invoke("push", "text").ok();
  expect_result(clew::check(history, Stack{}), Verdict::error,
                "the model threw on 'push \"text\"'");
}

struct RecordsWhileChecked : Stack {
  clew::History* history = nullptr;
  Value apply(const clew::Operation& op) {
    history->invoke("pop").ok(99);
    return Stack::apply(op);
  }
};

TEST(LibraryFailure, RecordingDuringTheCheck) {
  clew::History history;
  history.invoke("push", 1).ok();
  expect_result(clew::check(history, RecordsWhileChecked{{}, &history}), Verdict::error, "join");
}

TEST(LibraryFailure, ValuesThatTheCheckerWouldIgnoreOrConfuse) {
  const auto rejects = [](std::string_view model, const char* name, const Value& argument,
                          const Value& result, const std::string& text) {
    clew::History history;
    history.key(1).invoke(name, argument).ok(result);
    expect_result(clew::check(history, model), Verdict::error, text);
  };
  rejects("kv", "put", 1, 5, "returns nothing");
  rejects("kv", "get", 1, {}, "takes no argument");
  rejects("fifo-queue", "enqueue", 1, false, "returns nothing");
  rejects("counter", "add", 1, 1, "returns nothing");
  rejects("cas-register", "cas", {{}, 1}, 0, "returns a bool");
  rejects("mutex", "acquire", {}, 0, "or a bool");
  rejects("versioned-register", "write", 1, 7, "{value, version}");
  rejects("register", "write", "\xff", {}, "not UTF-8");
  rejects("register", "read", {}, std::nan(""), "NaN");

  clew::History history;
  history.invoke("put", 1).ok();
  expect_result(clew::check(history, "kv"), Verdict::error, "needs keys");
  history.key(1).invoke("get").ok();
  expect_result(clew::check(history, "kv"), Verdict::error, "'get' has a key and 'put' has none");
}

std::string read_source(const std::string& path) {
  std::stringstream text;
  text << std::ifstream(CLEW_SOURCE_DIR "/" + path).rdbuf();
  return text.str();
}

TEST(LibraryManual, ShowsTheCodeOfTheExample) {
  const std::string page = read_source("docs/guides/library.md");
  for (const auto& [fence, file] : {std::pair<std::string, std::string>{"```cpp\n", "map_test.cpp"},
                                    {"```cmake\n", "CMakeLists.txt"}}) {
    const std::string example = read_source("checkers/library/example/" + file);
    EXPECT_NE(page.find(fence), std::string::npos);
    for (auto at = page.find(fence); at != std::string::npos; at = page.find(fence, at)) {
      at += fence.size();
      const std::string block = page.substr(at, page.find("```", at) - at);
      EXPECT_NE(example.find(block), std::string::npos) << block;
    }
  }
}

}  // namespace
