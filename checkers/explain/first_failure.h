#pragma once

#include <algorithm>
#include <optional>
#include <vector>

#include "checkers/engines/frontier.h"

namespace clew {

// A user's model does not say which calls are independent, so none can be left out of a proof. Its
// counterexample is the first response that no order explains, and what led up to it.
struct FirstFailure {
  CallId culprit = no_call;
  std::vector<CallId> order{};  // Explains every earlier response.
  std::size_t skipped = 0;      // Calls at the start of `order` that are not shown.
  std::vector<CallId> shown{};  // The rest of it, and whatever else was open; ascending.

  std::size_t place(CallId id) const {
    return static_cast<std::size_t>(std::ranges::lower_bound(shown, id) - shown.begin());
  }
};

// The history before position `end`: calls that are open there have an unknown outcome.
template <Model M>
std::vector<Call<M>> calls_before(std::vector<Call<M>> calls, Position end) {
  std::erase_if(calls, [&](const auto& call) { return call.inv >= end; });
  for (auto& call : calls) {
    if (call.ret < end) continue;
    call.ret = no_position;
    if constexpr (KnowsChoice<M>) M::forget_choice(call.input);
  }
  compress(calls);
  return calls;
}

// Of `calls` that have no order. Nothing if the budget runs out.
template <Model M>
std::optional<FirstFailure> find_first_failure(const std::vector<Call<M>>& calls,
                                               const Budget& budget) {
  constexpr std::size_t context = 10;
  FirstFailure out;
  Position valid = 0;
  for (auto invalid = static_cast<Position>(2 * calls.size()); valid + 1 < invalid;) {
    const Position middle = valid + (invalid - valid) / 2;
    Finding finding = decide_by_frontier<M>(calls_before<M>(calls, middle), 1, budget);
    if (finding.answer == Answer::valid) {
      valid = middle;
      out.order = std::move(finding.order);
    } else if (finding.answer == Answer::invalid) {
      invalid = middle;
    } else {
      return std::nullopt;
    }
  }
  const auto culprit = std::ranges::find(calls, valid, &Interval::ret);
  if (culprit == calls.end()) return std::nullopt;
  out.culprit = static_cast<CallId>(culprit - calls.begin());
  out.skipped = out.order.size() - std::min(out.order.size(), context);
  out.shown.assign(out.order.begin() + static_cast<std::ptrdiff_t>(out.skipped), out.order.end());
  for (CallId id = 0; id < calls.size(); ++id)
    if (calls[id].inv < valid && calls[id].ret >= valid) out.shown.push_back(id);
  std::ranges::sort(out.shown);
  out.shown.erase(std::unique(out.shown.begin(), out.shown.end()), out.shown.end());
  return out;
}

}  // namespace clew
