#pragma once

#include <algorithm>
#include <array>
#include <vector>

#include "checkers/conditions/tally.h"
#include "checkers/deciders/count_order.h"
#include "checkers/likely/counter_object.h"
#include "checkers/model.h"
#include "checkers/models/arguments.h"

namespace clew {

// A whole number that clients add to. It starts as 0 and has no end: a counter that wraps around
// at 64 bits lost what it held. With --initial, states and answers are relative to that value.
//   add n         -> always done; n may be negative
//   increment     -> add 1; also increment n
//   add-and-get n -> what it holds afterwards
//   read          -> what it holds; nil, where nobody has counted yet, is 0
struct Counter {
  static constexpr std::string_view name = "counter";
  static constexpr std::string_view summary =
      "a number: add, increment, add-and-get, read; at first 0";
  static constexpr std::array<std::string_view, 4> functions = {"add", "increment", "add-and-get",
                                                                "read"};

  using Wide = WideCount;
  using State = Wide;
  struct Input {
    bool answers = false;  // With what it holds.
    std::int64_t add = 0;
    bool operator==(const Input&) const = default;
  };
  struct Output {
    Wide holds = 0;
    bool operator==(const Output&) const = default;
  };

  static State initial() { return 0; }
  static Output apply(State& state, const Input& input) {
    state += input.add;
    return {input.answers ? state : 0};
  }
  static std::size_t hash(const State& state) {
    return hash_all({static_cast<std::uint64_t>(state), static_cast<std::uint64_t>(state >> 64)});
  }
  static std::size_t hash(const Input& input) {
    return hash_all({input.answers, static_cast<std::uint64_t>(input.add)});
  }
  static std::size_t hash(const Output& output) { return hash(output.holds); }

  static TallyEffect tally(const Input& input, const Output* output) {
    if (output == nullptr || !input.answers) return {input.add};
    return {input.add, output->holds - input.add};
  }

  template <class Calls>
  static std::unique_ptr<UndoableObject> undoable(const Calls& calls) {
    return counter_object(tally_calls<Counter>(calls));
  }

  static bool can_wait(const Input& a, const Output* /*seen*/, const Input& b,
                       const Output* /*seen*/) {
    return !a.answers && !b.answers;
  }

  static std::optional<Input> parse_input(const Op& op, Values& /*values*/) {
    if (op.f == "read") return Input{true, 0};
    if (op.f == "increment" && op.value.is_nil()) return Input{false, 1};
    const bool answers = op.f == "add-and-get";
    if (!answers && op.f != "add" && op.f != "increment") return std::nullopt;
    return Input{answers, integer_of(op, op.value, "an integer")};
  }
  static Output parse_output(const Input& input, const Op& op, Values& values) {
    if (!input.answers) return {};
    if (input.add == 0 && op.value.is_nil()) return {-start(values)};
    if (op.value.is_large()) return {wide(op.value.as_digits()) - start(values)};
    return {integer_of(op, op.value, "an integer as its response") - start(values)};
  }

  static bool pure(const Input& input, const Output* /*output*/) { return input.add == 0; }

  // All that add anything add the same.
  template <class Calls>
  static Finding decide(const Calls& calls, const Budget& /*budget*/) {
    std::int64_t step = 0;
    for (const auto& call : calls) {
      const std::int64_t add = call.input.add;
      if (add == 0 ? !call.input.answers : step != 0 && add != step) return {};
      if (add != 0) step = add;
    }
    std::vector<CountCall> out;
    out.reserve(calls.size());
    for (const auto& call : calls) {
      const bool sees = call.known() && call.input.answers;
      out.push_back({{call.inv, call.ret}, call.input.add != 0, sees, 0});
      if (sees) out.back().count = steps_in(call.output.holds, step);
    }
    return decide_count(out);
  }

  template <class Calls>
  static std::optional<Anomaly> anomaly(const Calls& calls, const Calls& /*all*/,
                                        const Values& values) {
    // Of the positive and the negative steps up to each position.
    struct Sums {
      Wide up_invoked = 0, up_returned = 0, down_invoked = 0, down_returned = 0;
    };
    std::vector<Sums> sums(2 * calls.size());
    const auto at = [&](Position position) -> Sums& {
      return sums.at(static_cast<std::size_t>(position));
    };
    for (const auto& call : calls) {
      const bool up = call.input.add > 0;
      (up ? at(call.inv).up_invoked : at(call.inv).down_invoked) = call.input.add;
      if (call.known())
        (up ? at(call.ret).up_returned : at(call.ret).down_returned) = call.input.add;
    }
    for (std::size_t i = 1; i < sums.size(); ++i) {
      sums[i].up_invoked += sums[i - 1].up_invoked;
      sums[i].up_returned += sums[i - 1].up_returned;
      sums[i].down_invoked += sums[i - 1].down_invoked;
      sums[i].down_returned += sums[i - 1].down_returned;
    }
    for (std::size_t i = 0; i < calls.size(); ++i) {
      if (!calls[i].known() || !calls[i].input.answers) continue;
      const Sums &before = at(calls[i].inv), &after = at(calls[i].ret);
      const Wide own = calls[i].input.add;
      // Of what it can hold.
      const auto least =
          static_cast<double>(before.up_returned + after.down_invoked + std::max<Wide>(own, 0));
      const auto most =
          static_cast<double>(before.down_returned + after.up_invoked + std::min<Wide>(own, 0));
      if (most - least > 1e15 || most > 1e15 || least < -1e15) return std::nullopt;
      const auto holds = static_cast<double>(calls[i].output.holds);
      const std::string did = "returned " + digits(calls[i].output.holds + start(values));
      if (holds < least)
        return Anomaly{
            "lost-increment", i, "Lost increment", did,
            ", though what had been added by then makes at least " + whole(least, values)};
      if (holds > most)
        return Anomaly{
            "counted-too-much", i, "Counted too much", did,
            ", though what can have been added by then makes at most " + whole(most, values)};
    }
    return std::nullopt;
  }

  static std::string show(const State& state, const Values& values) {
    return digits(state + start(values));
  }
  static std::string show(const Input& input, const Output* output, const Values& values) {
    const std::string answer = output ? digits(output->holds + start(values)) : "?";
    if (input.answers && input.add == 0) return "read -> " + answer;
    return "add " + std::to_string(input.add) + (input.answers ? " -> " + answer : "");
  }

 private:
  static Wide start(const Values& values) {
    return values.value(nil_atom).is_int() ? values.value(nil_atom).as_int() : 0;
  }
  // How many steps make `sum`; -1: no number of them does.
  static std::int64_t steps_in(Wide sum, std::int64_t step) {
    if (sum == 0) return 0;
    if (step == 0) return -1;
    const Wide steps = step == 1 ? sum : sum / step;  // Dividing 128 bits is slow.
    if (steps * step != sum) return -1;
    return 0 <= steps && steps < (Wide{1} << 32) ? static_cast<std::int64_t>(steps) : -1;
  }
  // What no counter can reach is as good as any other such number.
  static Wide wide(const std::string& digits) {
    const bool negative = digits[0] == '-';
    Wide sum = 0;
    for (const char c : std::string_view(digits).substr(negative).substr(0, 36))
      sum = 10 * sum + (c - '0');
    return negative ? -sum : sum;
  }
  static std::string digits(Wide number) {
    constexpr Wide part = 1'000'000'000'000'000'000;
    if (number / part == 0) return std::to_string(static_cast<std::int64_t>(number));
    const auto rest = static_cast<std::int64_t>(number % part);
    const std::string last = std::to_string(rest < 0 ? -rest : rest);
    return digits(number / part) + std::string(18 - last.size(), '0') + last;
  }
  static std::string whole(double number, const Values& values) {
    return digits(static_cast<std::int64_t>(number) + start(values));
  }
};
static_assert(Model<Counter> && KnowsPurity<Counter>);

}  // namespace clew
