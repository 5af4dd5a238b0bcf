#pragma once

#include <array>
#include <vector>

#include "checkers/conditions/deliveries.h"
#include "checkers/deciders/queue_order.h"
#include "checkers/likely/queue_object.h"
#include "checkers/model.h"
#include "checkers/models/arguments.h"
#include "checkers/models/queue_anomaly.h"

namespace clew {

// A queue: first in, first out. It starts empty.
//   enqueue v -> always done; v is not nil
//   dequeue   -> the oldest element, or nil if it is empty
// A dequeue that failed as compare-failed found it empty, too.
struct FifoQueue {
  static constexpr std::string_view name = "fifo-queue";
  static constexpr std::string_view summary = "first in, first out: enqueue, dequeue";
  static constexpr std::array<std::string_view, 2> functions = {"enqueue", "dequeue"};

  using State = std::vector<Atom>;  // The oldest first.
  struct Input {
    bool enqueue = false;
    Atom value = nil_atom;
    bool operator==(const Input&) const = default;
  };
  struct Output {
    Atom found = nil_atom;  // Of a dequeue.
    bool operator==(const Output&) const = default;
  };

  static State initial() { return {}; }
  static Output apply(State& state, const Input& input) {
    if (input.enqueue) {
      state.push_back(input.value);
      return {};
    }
    if (state.empty()) return {};
    const Atom first = state.front();
    state.erase(state.begin());
    return {first};
  }
  static std::size_t hash(const State& state) {
    std::size_t all = state.size();
    for (const Atom atom : state) all = hash_all({all, atom});
    return all;
  }
  static std::size_t hash(const Input& input) { return hash_all({input.enqueue, input.value}); }

  // A dequeue takes the same element if something is put in at the other end before.
  static bool can_wait(const Input& a, const Output* seen, const Input& b, const Output* /*seen*/) {
    return !a.enqueue && b.enqueue && !pure(a, seen);
  }

  template <class Visit>
  static void atoms(State& state, const Visit& visit) {
    for (Atom& atom : state) visit(atom);
  }
  template <class Visit>
  static void atoms(Input& input, const Visit& visit) {
    visit(input.value);
  }
  template <class Visit>
  static void atoms(Output& output, const Visit& visit) {
    visit(output.found);
  }

  static std::optional<Input> parse_input(const Op& op, Values& values) {
    if (op.f == "dequeue") return Input{};
    if (op.f != "enqueue") return std::nullopt;
    if (op.value.is_nil()) bad_value(op, "a value other than nil, which stands for empty");
    return Input{true, values.intern(op.value)};
  }
  static Output parse_output(const Input& input, const Op& op, Values& values) {
    return {input.enqueue ? nil_atom : values.intern(op.value)};
  }

  static bool pure(const Input& input, const Output* output) {
    return !input.enqueue && output && output->found == nil_atom;
  }
  static std::optional<Output> refused(const Input& input) {
    if (input.enqueue) return std::nullopt;
    return Output{};
  }

  // Leave out all that is about one value, and the dequeues of unknown outcome that
  // took it: the others keep their order, and what was empty is empty.
  static Atom unit(const Input& input, const Output* output) {
    if (input.enqueue) return input.value;
    return output && output->found != nil_atom ? output->found : no_unit;
  }
  template <class Calls>
  static std::optional<Anomaly> anomaly(const Calls& calls, const Calls& all,
                                        const Values& values) {
    const auto enqueues = [](const Input& input) { return input.enqueue; };
    return QueueAnomaly(calls, all, values, true, enqueues).find();
  }

  template <class Calls>
  static std::vector<QueueCall> queue_calls(const Calls& calls) {
    std::vector<QueueCall> out;
    out.reserve(calls.size());
    for (const auto& call : calls)
      out.push_back({{call.inv, call.ret},
                     call.input.enqueue,
                     call.input.enqueue ? call.input.value : call.output.found});
    return out;
  }
  template <class Calls>
  static Finding decide(const Calls& calls, const Budget& /*budget*/) {
    return decide_queue(queue_calls(calls), true);
  }
  template <class Calls>
  static std::optional<Refutation> refute(const Calls& calls) {
    return find_extra_delivery(queue_calls(calls));
  }
  template <class Calls>
  static std::unique_ptr<UndoableObject> undoable(const Calls& calls) {
    return queue_object(queue_calls(calls), true);
  }

  static std::string show(const State& state, const Values& values) {
    std::string out;
    for (const Atom atom : state) out += (out.empty() ? "" : " ") + values.text(atom);
    return "[" + out + "]";
  }
  static std::string show(const Input& input, const Output* output, const Values& values) {
    if (input.enqueue) return "enqueue " + values.text(input.value);
    if (!output) return "dequeue -> ?";
    return "dequeue -> " + (output->found == nil_atom ? "empty" : values.text(output->found));
  }
};
static_assert(Model<FifoQueue> && KnowsPurity<FifoQueue> && KnowsRefusal<FifoQueue>);

}  // namespace clew
