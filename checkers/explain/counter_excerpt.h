#pragma once

#include <optional>
#include <set>
#include <string_view>
#include <vector>

#include "checkers/engines/engine.h"
#include "checkers/models/counter.h"
#include "harness/history.h"

// Every addition to a counter bears on every later response, so none can be left out of a proof.
// But additions commute, and a counterexample can show their sum in their place.
namespace clew {

using CounterCalls = std::vector<Call<Counter>>;

// If the whole has an order, these calls have one that begins with the count `start`.
struct CounterExcerpt {
  CounterCalls calls{};
  Counter::Wide start = 0;
  std::string_view bound{};  // "at least " or "at most ", if `start` is only that.
  bool minimal = false;      // Without any one of the calls there is such an order.
};

// Both also show the additions among `pinned`.
// The responses of `observers` (ascending, not empty), and the additions that may lie among them.
CounterExcerpt excerpt_around(const CounterCalls& calls, const std::vector<CallId>& observers,
                              const std::set<CallId>& pinned = {});
// The response of `observer` and the last addition before it. Nothing unless the response is below
// or above all that the additions allow.
std::optional<CounterExcerpt> excerpt_by_bounds(const CounterCalls& calls, CallId observer,
                                                const std::set<CallId>& pinned = {});

// A few calls without an order, in place of a long `core` that has this anomaly. Nothing if the
// core is short, or if nothing shorter is found within the budget.
std::optional<CounterExcerpt> excerpt_of(const CounterCalls& core,
                                         const std::optional<Anomaly>& anomaly,
                                         const History& history, const Budget& budget);

}  // namespace clew
