#pragma once

#include "checkers/checker.h"
#include "checkers/explain/audit.h"
#include "checkers/explain/staleness.h"
#include "checkers/explain/weaker.h"
#include "checkers/linearizability/normalise.h"

namespace clew {

// What is worth saying beside an invalid verdict on registers: what still holds,
// how stale reads were, and which classifications it rests on. None of it
// changes the verdict. Takes as long as limits.explaining, and says where that was too short; no
// time at all: nothing is said.

// One key as the remarks need it.
struct DiagnosedKey {
  const KeyEvents* events = nullptr;
  std::vector<SessionCall> calls{};
  std::vector<TimedCall> timed{};
  std::vector<FailedChange> failures{};
  std::unordered_map<std::uint32_t, RegisterAct> changes{};  // As in SuspectKey, if a call failed.
  Values values{};
};

// `read` gives a key's calls, `rejudge` judges a changed history.
void add_diagnosis(Verdict& verdict, const History& history, const Limits& limits,
                   std::stop_token stop, const std::function<DiagnosedKey(const KeyEvents&)>& read,
                   const Rejudge& rejudge);

template <Model M>
requires KnowsRegister<M> DiagnosedKey diagnosed_key(const History& history,
                                                     const KeyEvents& events, FailMeans fail_means,
                                                     const Value& initial = {}) {
  const auto ops = history.ops();
  const KeyCalls<M> key = normalise<M>(history, events, fail_means, initial);
  DiagnosedKey out;
  out.events = &events;
  const std::vector<RegisterCall> calls = register_calls<M>(key.calls);
  for (std::size_t i = 0; i < calls.size(); ++i) {
    const std::uint32_t at = key.calls[i].op;
    out.calls.push_back(
        {calls[i], ops[at].process, ops[at].index, history.client(ops[at].process)});
    const Nanos end = calls[i].known() ? ops[history.completion(at)].time : Nanos::max();
    out.timed.push_back({calls[i], ops[at].time, end, history.server(at)});
  }
  out.values = key.values;
  for (const std::uint32_t at : events.events) {
    const std::size_t end = history.completion(at);
    if (ops[at].kind != Kind::invoke || end == History::none || ops[end].kind != Kind::fail)
      continue;
    const auto input = M::parse_input(ops[at], out.values);
    // What changes nothing whatever it answered is left out either way.
    if (!input || is_pure<M>(*input, nullptr) || !M::as_register(*input, nullptr).mutates())
      continue;
    const RegisterAct act = M::as_register(*input, nullptr);
    bool absent = true;
    answer_of<M>(*input, ops[end], fail_means, out.values, absent);
    out.failures.push_back({at, static_cast<std::uint32_t>(end)});
    if (!absent) out.failures.back().refused = act.from;
    out.changes.emplace(at, act);
  }
  for (std::size_t i = 0; i < calls.size() && !out.failures.empty(); ++i)
    if (calls[i].mutates()) out.changes.emplace(key.calls[i].op, calls[i]);
  return out;
}

}  // namespace clew
