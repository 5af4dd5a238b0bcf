#pragma once

#include <memory>

#include "harness/cluster.h"
#include "nemesis/executor/events.h"

namespace clew {

// Reports what the servers send each other to the faults that wait for it. It must exist before the
// servers start, on a cluster that TapsStreams.
class MessageWatch {
 public:
  explicit MessageWatch(Cluster& cluster);

  // Until the result is destroyed. `zero` is the time 0 of the run.
  [[nodiscard]] std::shared_ptr<void> report_to(Events& events, Deadline zero);

 private:
  struct Shared;  // With the cluster's readers.

  const std::shared_ptr<Shared> shared_;
};

}  // namespace clew
