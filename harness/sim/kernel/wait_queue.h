#pragma once

#include <vector>

#include "harness/sim/intercept/interceptor.h"

namespace clew::sim {

class Scheduler;

// Threads that try their calls again when something changes. Waking one needlessly does no harm.
class WaitQueue {
 public:
  void add(Scheduler& scheduler, Tid thread);
  void wake_all();

 private:
  Scheduler* scheduler_ = nullptr;
  std::vector<Tid> threads_{};
};

}  // namespace clew::sim
