#include "checkers/explain/counter_excerpt.h"

#include <algorithm>

#include "checkers/engines/frontier.h"

namespace clew {
namespace {

using Wide = Counter::Wide;

constexpr std::size_t readable_calls = 12;

Call<Counter> without_response(Call<Counter> call) {
  call.input.answers = false;
  call.output = {};
  return call;
}

// Where all steps are equal, the indeterminate ones from before `from` are interchangeable. Those
// that even the lowest response needs go into the start, and those that none can use are dropped.
void settle_indeterminate(CounterExcerpt& excerpt, Position from,
                          const std::set<Position>& pinned) {
  const auto is_early = [&](const auto& call) {
    return !call.known() && call.inv < from && !pinned.contains(call.inv);
  };
  const auto first = std::ranges::find_if(excerpt.calls, is_early);
  if (first == excerpt.calls.end()) return;
  const std::int64_t step = first->input.add;
  Wide others = 0;
  std::vector<Wide> counts;
  for (const auto& call : excerpt.calls) {
    if (call.input.add != 0 && call.input.add != step) return;
    if (call.input.add != 0 && !is_early(call)) ++others;
    if (call.input.answers) counts.push_back((call.output.holds - excerpt.start) / step);
  }
  const auto [lowest, highest] = std::ranges::minmax(counts);
  CounterCalls kept;
  Wide early = 0;
  for (const auto& call : excerpt.calls) {
    if (is_early(call) && ++early <= lowest - others) {
      excerpt.start += step;
    } else if (!is_early(call) || early <= highest) {
      kept.push_back(call);
    }
  }
  excerpt.calls = std::move(kept);
}

Answer decide_excerpt(CounterExcerpt excerpt, const Budget& budget) {
  for (auto& call : excerpt.calls)
    if (call.input.answers) call.output.holds -= excerpt.start;
  compress(excerpt.calls);
  const Answer answer = Counter::decide(excerpt.calls, budget).answer;
  if (answer != Answer::not_applicable) return answer;
  return decide_by_frontier<Counter>(excerpt.calls, 1, budget).answer;
}

bool needs_each_call(const CounterExcerpt& excerpt, const Budget& budget) {
  for (std::ptrdiff_t i = 0; i < std::ssize(excerpt.calls); ++i) {
    CounterExcerpt less = excerpt;
    less.calls.erase(less.calls.begin() + i);
    if (decide_excerpt(std::move(less), budget) != Answer::valid) return false;
  }
  return true;
}

// The first response that contradicts earlier ones, and the latest of those that it takes.
// Empty if the budget runs out.
std::vector<CallId> first_contradiction(const CounterCalls& calls, const Budget& budget) {
  std::vector<CallId> candidates, needed;
  for (CallId id = 0; id < calls.size(); ++id)
    if (calls[id].known() && calls[id].input.answers) candidates.push_back(id);
  const auto refutes_with = [&](std::ptrdiff_t count) {
    std::vector<CallId> some = needed;
    some.insert(some.end(), candidates.begin(), candidates.begin() + count);
    std::ranges::sort(some);
    return !some.empty() && budget.over(0) == nullptr &&
           decide_excerpt(excerpt_around(calls, some), budget) == Answer::invalid;
  };
  while (!refutes_with(0)) {
    if (candidates.empty() || budget.over(0) != nullptr) return {};
    std::ptrdiff_t too_few = 0, enough = std::ssize(candidates);
    while (too_few + 1 < enough) {
      const std::ptrdiff_t middle = too_few + (enough - too_few) / 2;
      (refutes_with(middle) ? enough : too_few) = middle;
    }
    needed.push_back(candidates[static_cast<std::size_t>(too_few)]);
    candidates.resize(static_cast<std::size_t>(too_few));
    if (needed.size() == 1) std::ranges::reverse(candidates);
  }
  std::ranges::sort(needed);
  return needed;
}

// Known issues match fingerprints, which name the faults between the first and the last call shown.
// So the excerpt of a run spans the same time as its core. Other histories have no faults.
std::set<CallId> ends_of(const CounterCalls& core, const History& history) {
  if (history.clients() == 0) return {};
  const auto last = std::ranges::max_element(
      core, {}, [](const auto& call) { return call.known() ? call.ret : call.inv; });
  return {0, static_cast<CallId>(last - core.begin())};
}

// Likewise, the fingerprint of an anomaly without a name lists the operations shown.
void pin_other_operations(std::set<CallId>& pinned, const CounterCalls& shown,
                          const CounterCalls& core, const History& history) {
  std::set<std::string_view> names;
  for (const auto& call : shown) names.insert(history.ops()[call.op].f);
  for (CallId id = 0; id < core.size(); ++id)
    if (names.insert(history.ops()[core[id].op].f).second) pinned.insert(id);
}

}  // namespace

CounterExcerpt excerpt_around(const CounterCalls& calls, const std::vector<CallId>& observers,
                              const std::set<CallId>& pinned) {
  Interval span{no_position, 0};
  for (const CallId id : observers)
    span = {std::min(span.inv, calls[id].inv), std::max(span.ret, calls[id].ret)};
  CounterExcerpt out;
  for (CallId id = 0; id < calls.size(); ++id) {
    const Call<Counter>& call = calls[id];
    if ((call.before(span) || span.before(call)) && !pinned.contains(id)) {
      if (call.before(span)) out.start += call.input.add;
    } else if (std::ranges::binary_search(observers, id)) {
      out.calls.push_back(call);
    } else if (call.input.add != 0) {
      out.calls.push_back(without_response(call));
    }
  }
  std::set<Position> invocations;
  for (const CallId id : pinned) invocations.insert(calls[id].inv);
  settle_indeterminate(out, span.inv, invocations);
  return out;
}

std::optional<CounterExcerpt> excerpt_by_bounds(const CounterCalls& calls, CallId observer,
                                                const std::set<CallId>& pinned) {
  const Call<Counter>& seen = calls[observer];
  const auto share = [&seen](const Call<Counter>& call, bool of_least) -> Wide {
    if (&call == &seen || seen.before(call)) return 0;
    return call.before(seen) || (call.input.add < 0) == of_least ? call.input.add : 0;
  };
  const Call<Counter>* last = nullptr;
  Wide least = 0, most = 0;
  for (const Call<Counter>& call : calls) {
    least += share(call, true);
    most += share(call, false);
    if (call.input.add != 0 && call.before(seen) && (last == nullptr || call.ret > last->ret))
      last = &call;
  }
  const Wide found = seen.output.holds - seen.input.add;
  const bool low = found < least;
  if (!low && found <= most) return std::nullopt;
  CounterExcerpt out{.bound = low ? "at least " : "at most "};
  for (CallId id = 0; id < calls.size(); ++id) {
    const Call<Counter>& call = calls[id];
    if (id == observer) {
      out.calls.push_back(call);
    } else if (&call == last || (call.input.add != 0 && pinned.contains(id))) {
      out.calls.push_back(without_response(call));
    } else {
      out.start += share(call, low);
    }
  }
  return out;
}

std::optional<CounterExcerpt> excerpt_of(const CounterCalls& core,
                                         const std::optional<Anomaly>& anomaly,
                                         const History& history, const Budget& budget) {
  if (core.size() <= readable_calls) return std::nullopt;
  std::set<CallId> pinned = ends_of(core, history);
  std::optional<CounterExcerpt> out;
  if (anomaly) {
    out = excerpt_by_bounds(core, static_cast<CallId>(anomaly->call), pinned);
  } else if (const auto observers = first_contradiction(core, budget); !observers.empty()) {
    pin_other_operations(pinned, excerpt_around(core, observers, pinned).calls, core, history);
    out = excerpt_around(core, observers, pinned);
  }
  if (!out || out->calls.size() >= core.size()) return std::nullopt;
  out->minimal = out->calls.size() <= readable_calls && needs_each_call(*out, budget);
  return out;
}

}  // namespace clew
