#pragma once

#include <clew/history.h>
#include <clew/model.h>

#include <chrono>
#include <cstddef>
#include <iosfwd>
#include <string>
#include <string_view>

namespace clew::api {

enum class Verdict {
  error,    // The history could not be checked: it is empty, overflowed or does not fit the model.
  unknown,  // The search reached a limit.
  not_linearizable,
  linearizable,
};

std::ostream& operator<<(std::ostream& out, Verdict verdict);

struct [[nodiscard]] Result {
  Verdict verdict = Verdict::error;
  std::string message{};  // For people: the counterexample, or why there is no verdict.

  explicit operator bool() const { return verdict == Verdict::linearizable; }
};

struct Limits {
  std::chrono::milliseconds time = std::chrono::seconds(60);
  std::size_t memory_bytes = std::size_t{1} << 30;  // Of the search; an estimate.
};

// Checks `history` against a built-in model: a constant in clew::models, or its name. Join the
// recording threads first; an operation that hangs counts as unknown.
Result check(const History& history, std::string_view model, const Limits& limits = {});

namespace detail {
Result check(const History& history, const AnyModel& model, const Limits& limits);
Result check(const History& history, const AnyState::Ptr& model, const Limits& limits);
}  // namespace detail

// The same with your own model, which runs only on the calling thread.
template <SequentialModel M>
Result check(const History& history, const M& model, const Limits& limits = {}) {
  return detail::check(history, detail::ModelOf<M>(model), limits);
}

template <NondeterministicModel M>
Result check(const History& history, const M& model, const Limits& limits = {}) {
  return detail::check(history, std::make_shared<detail::StateOf<M>>(model), limits);
}

}  // namespace clew::api
