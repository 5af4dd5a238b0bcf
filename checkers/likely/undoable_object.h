#pragma once

#include <cstdint>
#include <limits>
#include <span>
#include <vector>

#include "checkers/call.h"

namespace clew {

// A call as the search for a likely order sees it.
struct PlannedCall {
  enum class Role : std::uint8_t {
    observer,  // Known, and changes nothing.
    required,  // Known; or indeterminate, but a response shows that it took effect.
    optional,
    useless,  // No response can depend on it, or the object places it by itself.
  };
  Position inv = 0;
  Position due = no_position;  // It takes effect before this: its return, or earlier.
  std::uint32_t kind = 0;      // Equal for calls that do the same.
  Role role = Role::optional;

  bool must_take_effect() const { return role == Role::observer || role == Role::required; }
};

// Of a call without look-ahead.
inline PlannedCall planned_call(const Interval& call, bool is_pure, std::size_t kind) {
  const auto if_known = is_pure ? PlannedCall::Role::observer : PlannedCall::Role::required;
  return {call.inv, call.ret, static_cast<std::uint32_t>(kind),
          call.known() ? if_known : PlannedCall::Role::optional};
}

// The calls that must take effect, by the time when they are due. An observer comes after the
// writes that are due at its return.
std::vector<CallId> by_due_time(const std::vector<PlannedCall>& calls);

// Which calls the search may apply at the moment.
struct Horizon {
  Position now = 0;            // Those invoked before this,
  Position window = 0;         // but none that is due so much later or never,
  bool allows_spares = false;  // unless this is set.

  bool counts_on(const PlannedCall& call, Position at) const {
    return allows_spares || call.due - window <= at;
  }
};

// A sequential object whose latest steps can be undone. Its virtual functions with a body are
// optional: they make the search quicker.
class UndoableObject {
 public:
  static constexpr std::size_t helps_none = std::numeric_limits<std::size_t>::max();

  virtual ~UndoableObject() = default;
  // By invocation.
  virtual const std::vector<PlannedCall>& calls() const = 0;
  // Applies the call. It refuses one that would get another response, and an optional one that
  // would change nothing. It may refuse one that leaves a later response without an explanation.
  virtual bool apply(CallId id, const Horizon& horizon) = 0;
  // Of the last call that was applied or hidden.
  virtual void undo(CallId id) = 0;
  virtual std::uint64_t state_hash() const = 0;

  // A call that was applied after the invocation of this one and overwrites all of its effect, or
  // no_call.
  virtual CallId cover_of(CallId /*id*/) const { return no_call; }
  // Applies the call right before its cover, where nobody sees it. It may refuse, as apply() does.
  virtual bool hide(CallId /*id*/, const Horizon& /*horizon*/) { return false; }
  // Sets the calls that first_helped() is about, until the next step.
  virtual void aim_at(std::span<const CallId> /*targets*/) {}
  // The place of the first target that this call may bring closer to its response, or helps_none.
  virtual std::size_t first_helped(CallId /*id*/) const { return 0; }
  // An estimate of the number of steps that it takes to give this call its response.
  virtual std::size_t distance(CallId /*id*/) const { return 0; }
  // The linearization, given all calls that the search has applied.
  virtual std::vector<CallId> complete(std::vector<CallId> order) const { return order; }

  // A search goes back at most so many steps from the most that it has ever taken.
  virtual std::size_t max_undo() const { return calls().size(); }
  // Of what grows during a search, beyond a few numbers for each step.
  virtual std::size_t bytes() const { return 0; }
};

}  // namespace clew
