#pragma once

#include <mutex>

#include "harness/clock.h"

namespace clew {

// Raises a light load for a moment after something has changed, when mistakes are most likely to
// show. Bursts are far enough apart that the load stays light. Thread-safe.
class LoadBursts {
 public:
  void see_change(Nanos now) {
    const std::lock_guard lock(mutex_);
    if (now >= start_ + least_gap) start_ = now;
  }

  double factor(Nanos now) const {
    const std::lock_guard lock(mutex_);
    return now < start_ + length ? height : 1;
  }

 private:
  static constexpr Nanos length = std::chrono::milliseconds(250);
  static constexpr Nanos least_gap = std::chrono::seconds(4);
  static constexpr double height = 8;

  mutable std::mutex mutex_;
  Nanos start_ = -least_gap;
};

}  // namespace clew
