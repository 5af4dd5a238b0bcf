#pragma once

#include <functional>
#include <string>
#include <thread>
#include <vector>

#include "harness/checks/probe.h"
#include "harness/system.h"

namespace clew {

// The person whom some systems need once they have lost their majority: see HasManualRecovery.
// Looks once a second, on a thread of its own. Does nothing for other systems.
class ManualRecovery {
 public:
  ManualRecovery(Cluster& cluster, System& system);

  // Ends it; a sentence for what had to be done, if anything. Idempotent.
  std::vector<std::string> stop();

 private:
  void watch(HasManualRecovery& system, const std::stop_token& stop);

  Cluster& cluster_;
  std::string done_{};  // The latest.
  int count_ = 0;
  std::jthread thread_;  // Last: it uses the others.
};

// Has that person at hand during `wait`, in which no fault is in force, and reports the help.
void with_operator(LiveRun& run, const std::function<void()>& wait);

}  // namespace clew
