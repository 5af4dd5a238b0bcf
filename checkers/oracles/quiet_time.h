#pragma once

#include <deque>
#include <utility>

#include "checkers/oracles/oracle.h"

namespace clew {

// Follows a run's quiet periods, in which no fault is active and every server runs.
class QuietTime {
 public:
  explicit QuietTime(const RunEvidence& run) : run_(run) {}

  void advance_to(Nanos now);
  void see_new_evidence() { ahead_.clear(); }  // In a run that goes on.

  Nanos since() const { return since_; }  // When this period began; `never` outside of one.
  Nanos total() const { return total_; }  // Of all periods so far.
  // When a recovery that began with this period is overdue.
  Nanos settled_at() const;
  // Whether this period still lasts at a time that it has not advanced to.
  bool lasts_at(Nanos time) const;

 private:
  const RunEvidence& run_;
  std::deque<std::pair<Nanos, bool>> ahead_{};  // When each stretch ends, and whether it is quiet.
  Nanos now_{}, since_{}, total_{};
};

}  // namespace clew
