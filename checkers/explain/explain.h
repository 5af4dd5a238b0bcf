#pragma once

#include <algorithm>
#include <optional>
#include <span>
#include <string>
#include <unordered_set>
#include <vector>

#include "checkers/engines/replay.h"
#include "checkers/explain/core.h"
#include "checkers/verdict.h"
#include "harness/history.h"

namespace clew {

// What the words are made from: the calls of a core, aligned with
// Counterexample::calls, and of a register also the whole key.
struct CoreEvidence {
  std::string key{};
  std::vector<ShownCall> shown{};
  std::vector<Interval> spans{};
  std::vector<RegisterCall> core{};        // Empty where the model is no register.
  const std::vector<RegisterCall>* all{};  // The whole key.
  std::vector<CallId> ids{};               // Of the core's calls, into the whole key.
  const Values* values{};
  std::optional<Anomaly> anomaly{};  // Of a model that knows its own.
  // The values of writes that certainly failed, and the event in which they did.
  std::vector<std::pair<Atom, std::int64_t>> aborted{};
};

// Fills anomaly, sentence, let_then and calls of `out`.
void describe(Counterexample& out, const CoreEvidence& evidence);

// "T3": how let_then calls the call `i`.
std::string call_name(std::size_t i);

ShownCall shown_call(const History& history, std::uint32_t invocation, std::string text,
                     bool known);

// Why a register cannot give this answer now; empty if it can.
std::string register_reason(const RegisterAct& act, Atom holds, const Values& values);

// The orders of most known calls that the model allows, by exhaustive search as
// far as the budget and `most_work` go.
template <Model M>
class LongestOrder {
 public:
  LongestOrder(const std::vector<Call<M>>& calls, const Budget& budget,
               typename M::State start = M::initial())
      : calls_(calls), budget_(budget), start_(std::move(start)) {}

  // Fills order, blocked and other_orders of `out`; its calls are `calls`, in their order.
  void fill(Counterexample& out, const Values& values) {
    taken_.assign(calls_.size(), 0);
    search(start_, 0);
    for (const std::vector<CallId>& path : best_) {
      LegalOrder told = tell(path, out, values);
      if (&path != &best_.front()) {
        out.other_orders.push_back(std::move(told));
      } else {
        out.order = std::move(told.order);
        out.blocked = std::move(told.blocked);
      }
    }
  }

 private:
  // Calls that are looked at, if there is time; and whether there is or not.
  static constexpr std::uint64_t most_work = 2'000'000, least_work = 20'000;
  static constexpr std::size_t most_orders = 10;

  // Which calls took effect, and what that led to: how it came to that does not matter.
  struct Reached {
    std::uint64_t taken = 0;
    typename M::State state{};
    bool operator==(const Reached&) const = default;
  };
  struct HashReached {
    std::size_t operator()(const Reached& reached) const {
      return hash_all({reached.taken, M::hash(reached.state)});
    }
  };

  LegalOrder tell(const std::vector<CallId>& path, const Counterexample& out,
                  const Values& values) {
    LegalOrder told;
    auto state = start_;
    taken_.assign(calls_.size(), 0);
    for (const CallId id : path) {
      M::apply(state, calls_[id].input);
      taken_[id] = 1;
      told.order.push_back({id, M::show(state, values)});
    }
    for (CallId id = 0; id < calls_.size(); ++id)
      if (!taken_[id]) told.blocked.push_back({id, reason(id, state, out, values)});
    return told;
  }

  // The first return among the calls that are left: none that began later may come next.
  Position first_return() const {
    Position first = no_position;
    for (CallId id = 0; id < calls_.size(); ++id)
      if (!taken_[id]) first = std::min(first, calls_[id].ret);
    return first;
  }

  void search(const typename M::State& state, std::size_t known) {
    if (calls_.size() <= 64) {  // More would take too much memory; the steps are the limit then.
      Reached reached{0, state};
      for (CallId id = 0; id < calls_.size(); ++id)
        reached.taken |= std::uint64_t{taken_[id]} << id;
      if (!been_.insert(std::move(reached)).second) return;
    }
    note(known);
    work_ += calls_.size();
    if (work_ > least_work && budget_.over(0)) work_ = most_work;
    const Position end = first_return();
    for (CallId id = 0; id < calls_.size() && calls_[id].inv <= end; ++id) {
      if (taken_[id] || work_ >= most_work) continue;
      auto next = state;
      const auto output = M::apply(next, calls_[id].input);
      if (calls_[id].known() ? !same_answer<M>(output, calls_[id].output) : next == state) continue;
      taken_[id] = 1;
      path_.push_back(id);
      search(next, known + calls_[id].known());
      path_.pop_back();
      taken_[id] = 0;
    }
  }

  void note(std::size_t known) {
    if (known > best_known_ || best_.empty() || best_.front().empty()) {
      best_known_ = known;
      best_.assign(1, path_);
    } else if (known == best_known_ && best_.size() < most_orders && !path_.empty() &&
               calls_[path_.back()].known()) {
      best_.push_back(path_);
    }
  }

  std::string reason(CallId id, const typename M::State& state, const Counterexample& out,
                     const Values& values) const {
    const Call<M>& call = calls_[id];
    if (!call.known()) return "its outcome is unknown, so it need not fit";
    for (CallId other = 0; other < calls_.size(); ++other)
      if (!taken_[other] && calls_[other].before(call))
        return "comes after '" + out.calls[other].text + "' of " + client_name(out.calls[other]) +
               ", which fits nowhere";
    auto next = state;
    const auto output = M::apply(next, call.input);
    if (same_answer<M>(output, call.output)) return "fits here, but then fewer others do";
    if constexpr (KnowsRegister<M>)
      return register_reason(M::as_register(call.input, &call.output), state, values);
    return "the response would have been '" + M::show(call.input, &output, values) + "'";
  }

  const std::vector<Call<M>>& calls_;
  const Budget& budget_;
  const typename M::State start_;
  std::vector<std::uint8_t> taken_;
  std::vector<CallId> path_;
  std::vector<std::vector<CallId>> best_;  // Of as many known calls each.
  std::unordered_set<Reached, HashReached> been_;
  std::size_t best_known_ = 0;
  std::uint64_t work_ = 0;
};

}  // namespace clew
