#pragma once

#include <atomic>
#include <vector>

#include "harness/fault_record.h"
#include "harness/generator.h"

namespace clew {

// When the load ends: at the time limit, unless writes fail then with no fault active. A livelock
// ends with the load that sustains it, so the load goes on until the outage is over or a finding.
// Thread-safe.
class LoadEnd {
 public:
  explicit LoadEnd(Nanos time_limit) : time_limit_(time_limit), end_(time_limit) {}

  // `last_write` is negative if none has succeeded.
  void update(Nanos now, Nanos last_write, const std::vector<FaultRecord>& faults);
  void move_limit(Nanos time_limit) { time_limit_ = time_limit; }  // Not during update().
  // This must outlive the result.
  Gen apply_to(Gen load) const;

 private:
  Nanos time_limit_;
  std::atomic<Nanos> end_;
};

}  // namespace clew
