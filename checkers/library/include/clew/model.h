#pragma once

#include <clew/history.h>

#include <concepts>
#include <iterator>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

namespace clew::api {

// The built-in models. "nil" means that the operation returns nothing, or an empty optional.
namespace models {
// read -> value; write value; cas {old, new} -> bool. Starts as nil.
inline constexpr std::string_view cas_register = "cas-register";
// read -> value; write value. Starts as nil.
inline constexpr std::string_view rw_register = "register";
// read -> {value, version}; write value -> nil or {value, version}; cas {old, new} -> bool;
// cas-version {version, new} -> bool. Starts as nil with version 0; each write adds 1.
inline constexpr std::string_view versioned_register = "versioned-register";
// txn, a list of {"r", key, nil} and {"w", key, value} -> that list with the values read, or false
// if it aborted. Registers start as nil.
inline constexpr std::string_view multi_register = "multi-register";
// The same; registers start as 0.
inline constexpr std::string_view multi_register_0 = "multi-register-0";
// With History::key(): get -> value; put value; append string; delete; cas {old, new} -> bool.
// A missing key, nil and "" are the same.
inline constexpr std::string_view kv = "kv";
// acquire, release -> nil or true if granted, false if refused. Any thread may release.
inline constexpr std::string_view mutex = "mutex";
// acquire owner, release owner -> as for mutex. Only the owner may release.
inline constexpr std::string_view owner_mutex = "owner-mutex";
// acquire owner -> a token above 0 and above all earlier ones, or false; release owner.
inline constexpr std::string_view fenced_lock = "fenced-lock";
// enqueue value; dequeue -> the oldest value, or nil if it is empty.
inline constexpr std::string_view fifo_queue = "fifo-queue";
// enqueue value; dequeue -> any value, or nil if it is empty.
inline constexpr std::string_view unordered_queue = "unordered-queue";
// add value, remove value -> nil, or whether the set changed; contains value -> bool; read -> list.
inline constexpr std::string_view set = "set";
// add n; increment; add-and-get n -> the new number; read -> the number. Starts as 0.
inline constexpr std::string_view counter = "counter";
// append value; read -> list.
inline constexpr std::string_view append_list = "append-list";
}  // namespace models

// Your own model: a single-threaded version of the object under test. The object that you pass to
// check() is the initial state.
//
//   operations   the names that it knows; any other name in the history is an error
//   apply(op)    performs `op` and returns its result, nil for none. It must be deterministic and
//                work in every state: the checker also tries orders that never happened.
//   describe()   the state as a Value, for counterexamples and for hashing
//   ==, copying  cover the whole state; copies share nothing that apply() changes
template <class M>
concept SequentialModel = std::copy_constructible<M> && std::equality_comparable<M> &&
    requires(M& model, const M& state, const Operation& op) {
  std::string_view(*std::begin(M::operations));
  { model.apply(op) } -> std::convertible_to<Value>;
  { state.describe() } -> std::convertible_to<Value>;
};

// A model in which an operation may have several results or effects. In place of apply() it has
//
//   step(op, result)   every state that `op` can lead to if it returns *result; none if it cannot
//                      return that. `result` is null if the outcome is unknown: any result counts.
template <class M>
concept NondeterministicModel =
    !SequentialModel<M> && std::copy_constructible<M> && std::equality_comparable<M> &&
    requires(const M& state, const Operation& op, const Value* result) {
  std::string_view(*std::begin(M::operations));
  { state.step(op, result) } -> std::same_as<std::vector<M>>;
  { state.describe() } -> std::convertible_to<Value>;
};

namespace detail {

// The checker is compiled once, against this interface.
class AnyModel {
 public:
  virtual ~AnyModel() = default;
  virtual std::vector<std::string_view> operations() const = 0;
  virtual std::unique_ptr<AnyModel> copy() const = 0;
  virtual Value apply(const Operation& op) = 0;
  virtual Value describe() const = 0;
  virtual bool equals(const AnyModel& other) const = 0;
};

template <SequentialModel M>
class ModelOf final : public AnyModel {
 public:
  explicit ModelOf(M model) : model_(std::move(model)) {}
  std::vector<std::string_view> operations() const override {
    return std::vector<std::string_view>(std::begin(M::operations), std::end(M::operations));
  }
  std::unique_ptr<AnyModel> copy() const override { return std::make_unique<ModelOf>(model_); }
  Value apply(const Operation& op) override { return model_.apply(op); }
  Value describe() const override { return model_.describe(); }
  bool equals(const AnyModel& other) const override {
    return model_ == static_cast<const ModelOf&>(other).model_;
  }

 private:
  M model_;
};

// The same for nondeterministic models.
class AnyState {
 public:
  using Ptr = std::shared_ptr<const AnyState>;

  virtual ~AnyState() = default;
  virtual std::vector<std::string_view> operations() const = 0;
  virtual std::vector<Ptr> step(const Operation& op, const Value* result) const = 0;
  virtual Value describe() const = 0;
  virtual bool equals(const AnyState& other) const = 0;
};

template <NondeterministicModel M>
class StateOf final : public AnyState {
 public:
  explicit StateOf(M model) : model_(std::move(model)) {}
  std::vector<std::string_view> operations() const override {
    return std::vector<std::string_view>(std::begin(M::operations), std::end(M::operations));
  }
  std::vector<Ptr> step(const Operation& op, const Value* result) const override {
    std::vector<Ptr> next;
    for (M& each : model_.step(op, result))
      next.push_back(std::make_shared<StateOf>(std::move(each)));
    return next;
  }
  Value describe() const override { return model_.describe(); }
  bool equals(const AnyState& other) const override {
    return model_ == static_cast<const StateOf&>(other).model_;
  }

 private:
  M model_;
};

}  // namespace detail
}  // namespace clew::api
