#include "checkers/likely/order_prefix.h"

#include <algorithm>
#include <unordered_map>

namespace clew {

OrderPrefix::OrderPrefix(UndoableObject& object)
    : object_(object),
      calls_(object.calls()),
      by_due_(by_due_time(calls_)),
      max_undo_(object.max_undo()),
      done_(calls_.size(), 0) {
  std::unordered_map<std::uint32_t, std::size_t> lists;  // By kind.
  for (const PlannedCall& call : calls_)
    if (call.role == Role::optional)
      optional_.push_back({call.inv,
                           lists.try_emplace(call.kind, first_kind + lists.size()).first->second,
                           lists.size()});
  pending_ = PendingLists(calls_.size(), first_kind + lists.size());
  std::vector<Position> durations;
  for (CallId id = 0; id < calls_.size(); ++id) {
    const PlannedCall& call = calls_[id];
    if (call.role == Role::optional) pending_.append(lists.at(call.kind), id);
    if (!call.must_take_effect()) continue;
    pending_.append(list_of(call.role), id);
    durations.push_back(call.due - call.inv);
  }
  if (durations.empty()) return;
  const auto middle = durations.begin() + std::ssize(durations) / 2;
  std::ranges::nth_element(durations, middle);
  duration_ = std::min<Position>(*middle + 4, 1 << 16);
  observe();
}

bool OrderPrefix::take(Move move, bool allows_spares) {
  ++steps_;
  const Horizon horizon{now(), window(), allows_spares};
  const CallId hidden_by = move.hides ? object_.cover_of(move.call) : no_call;
  if (move.hides ? hidden_by == no_call || !object_.hide(move.call, horizon)
                 : !object_.apply(move.call, horizon))
    return false;
  append({move.call, hidden_by});
  observe();
  return true;
}

void OrderPrefix::observe() {
  each_open(Role::observer, [this](CallId id) {
    ++steps_;
    if (object_.apply(id, {now()})) append({id});
  });
  longest_ = std::max(longest_, order_.size());
}

void OrderPrefix::append(Applied applied) {
  pending_.remove(applied.call);
  flip(applied.call);
  order_.push_back(applied);
  while (rank_ < end() && has(by_due_[rank_])) ++rank_;
}

void OrderPrefix::return_to(Mark mark) {
  for (; order_.size() > mark.size; order_.pop_back()) {
    const CallId id = order_.back().call;
    object_.undo(id);
    pending_.restore(id);
    flip(id);
  }
  rank_ = mark.rank;
}

void OrderPrefix::flip(CallId id) {
  done_[id] ^= 1U;
  (calls_[id].role == Role::optional ? optional_hash_ : required_hash_) ^= hash_all({id, 1});
}

void OrderPrefix::list_optional(std::size_t max_kinds, std::vector<CallId>& out) const {
  const auto list = [&](std::size_t kind) {
    if (const auto id = pending_.first(kind); is_open(id)) out.push_back(id);
  };
  const auto end = std::ranges::lower_bound(optional_, now(), {}, &OptionalCall::inv);
  if (end == optional_.begin()) return;
  if (const std::size_t kinds = std::prev(end)->kinds; kinds <= max_kinds) {
    for (std::size_t kind = 0; kind < kinds; ++kind) list(first_kind + kind);
  } else {
    for (const OptionalCall& call : std::span(optional_.begin(), end).last(max_kinds))
      list(call.list);
  }
}

std::vector<CallId> OrderPrefix::linearization() const {
  std::vector<CallId> out;
  out.reserve(order_.size());
  // Backwards: for each call, a chain of those that it hides.
  std::vector<CallId> hidden(calls_.size(), no_call);
  for (std::size_t at = order_.size(); at-- > 0;) {
    const auto [call, hidden_by] = order_[at];
    if (hidden_by != no_call) {
      hidden[call] = std::exchange(hidden[hidden_by], call);
    } else {
      for (CallId id = call; id != no_call; id = hidden[id]) out.push_back(id);
    }
  }
  std::ranges::reverse(out);
  return object_.complete(std::move(out));
}

}  // namespace clew
