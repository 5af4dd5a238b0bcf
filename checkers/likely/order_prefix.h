#pragma once

#include <cstdint>
#include <vector>

#include "checkers/likely/pending_lists.h"
#include "checkers/likely/undoable_object.h"

namespace clew {

// The beginning of a linearization, which grows and shrinks at its end. It respects real time, as
// it takes only calls that were invoked before the next one is due. An observer joins as soon as
// it fits, because waiting gains nothing.
class OrderPrefix {
 public:
  using Role = PlannedCall::Role;
  // The place of a call among those that must take effect, by the time when they are due.
  using Rank = std::uint32_t;
  struct Move {
    CallId call = no_call;
    bool hides = false;  // See UndoableObject::hide.
  };
  struct Mark {
    std::uint32_t size = 0;
    Rank rank = 0;
  };

  explicit OrderPrefix(UndoableObject& object);

  UndoableObject& object() const { return object_; }
  const PlannedCall& call(CallId id) const { return calls_[id]; }
  bool has(CallId id) const { return done_[id] != 0; }

  // Of the first call that has not taken effect, or end().
  Rank rank() const { return rank_; }
  Rank end() const { return static_cast<Rank>(by_due_.size()); }
  CallId call_at(Rank rank) const { return by_due_[rank]; }
  Position time_at(Rank rank) const { return calls_[by_due_[rank]].due; }
  Position now() const { return time_at(rank_); }
  // Of a typical call, in events.
  Position duration() const { return duration_; }
  // A call that is not due within so many events is a *spare*: some later place may need it.
  Position window() const { return 10 * duration_; }

  // False if the object refuses.
  bool take(Move move, bool allows_spares);
  Mark mark() const { return {static_cast<std::uint32_t>(order_.size()), rank_}; }
  bool can_return_to(Mark mark) const { return mark.size + max_undo_ >= longest_; }
  void return_to(Mark mark);

  // Visits the calls of a role that are invoked and have yet to take effect, by invocation.
  template <class Visit>
  void each_open(Role role, const Visit& visit) const {
    for (auto id = pending_.first(list_of(role)); is_open(id); id = pending_.next(id)) visit(id);
  }
  std::size_t optional_calls() const { return optional_.size(); }
  // Appends one unused optional call of each kind. Of more than `max_kinds` it takes the recent
  // ones.
  void list_optional(std::size_t max_kinds, std::vector<CallId>& out) const;

  // Equal for prefixes that differ only in their order, and in the optional calls that they use.
  std::uint64_t hash() const { return hash_all({required_hash_, object_.state_hash()}); }
  std::uint64_t optional_hash() const { return optional_hash_; }
  // How often it has asked the object to apply a call.
  std::uint64_t steps() const { return steps_; }
  // Once rank() is end().
  std::vector<CallId> linearization() const;

 private:
  struct Applied {
    CallId call = no_call, hidden_by = no_call;
  };
  struct OptionalCall {
    Position inv = 0;
    std::size_t list = 0;
    std::size_t kinds = 0;  // Of those up to this one.
  };
  // The lists of pending_. Those of the kinds of optional calls follow.
  enum List : std::uint8_t { observers, writers, first_kind };

  static List list_of(Role role) { return role == Role::observer ? observers : writers; }
  bool is_open(PendingLists::Item id) const {
    return !pending_.is_end(id) && rank_ < end() && calls_[id].inv < now();
  }
  void observe();
  void append(Applied applied);
  void flip(CallId id);

  UndoableObject& object_;
  const std::vector<PlannedCall>& calls_;
  const std::vector<CallId> by_due_;
  const std::size_t max_undo_;
  std::vector<OptionalCall> optional_;  // By invocation.
  Position duration_ = 1;

  PendingLists pending_{0, 0};  // By invocation.
  std::vector<std::uint8_t> done_;
  std::vector<Applied> order_;
  Rank rank_ = 0;
  std::size_t longest_ = 0;  // The largest size of order_.
  std::uint64_t required_hash_ = 0, optional_hash_ = 0, steps_ = 0;
};

}  // namespace clew
