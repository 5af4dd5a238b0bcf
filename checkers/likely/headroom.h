#pragma once

#include <vector>

#include "checkers/conditions/tally.h"
#include "checkers/likely/pending_lists.h"

namespace clew {

// Follows the number of a tally during a search. If the number only grows, it looks ahead: a later
// call finds at least the present number, and the additions that return before that call begins.
class Headroom {
 public:
  explicit Headroom(std::vector<TallyCall> calls);

  const TallyCall& call(CallId id) const { return calls_[id]; }
  WideCount number() const { return number_; }
  // False if applying the call now would raise the number above what a later call finds.
  bool allows(CallId id) const;
  void apply(CallId id);
  void undo(CallId id);

 private:
  std::vector<TallyCall> calls_;
  // Of the known calls that are not applied.
  PendingLists finders_;    // By invocation.
  PendingLists additions_;  // By return.
  WideCount number_ = 0;
};

}  // namespace clew
