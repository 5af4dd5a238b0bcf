#pragma once

#include <utility>
#include <vector>

#include "harness/fault_record.h"

namespace clew {

// When clew itself sent no writes, or no reads. That is no outage of the system.
class LoadPauses {
 public:
  LoadPauses(const std::vector<FaultRecord>& faults, bool of_writes);

  Nanos unpaused(Nanos from, Nanos to) const;
  // `from`, or the end of a pause that begins about then.
  Nanos first_chance(Nanos from) const;

 private:
  std::vector<std::pair<Nanos, Nanos>> pauses_;  // Merged, and in order.
};

}  // namespace clew
