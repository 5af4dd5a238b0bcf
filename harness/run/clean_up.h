#pragma once

#include <functional>
#include <string>

#include "harness/system.h"

namespace clew {

// Removes what a run has created on an existing cluster, however the run ends. On any other cluster
// it does nothing.
class CleanUp {
 public:
  // `tell` gets the name of this phase, and what a run that ends with an error leaves behind.
  CleanUp(Cluster& cluster, System& system, Nanos time_limit,
          std::function<void(const std::string&)> tell);
  CleanUp(const CleanUp&) = delete;
  CleanUp& operator=(const CleanUp&) = delete;
  ~CleanUp();

  // Once, when no client sends any more. Returns a warning if something is left.
  std::string run();

 private:
  Cluster& cluster_;
  System& system_;
  std::function<void(const std::string&)> tell_;
  bool has_run_ = false;
};

}  // namespace clew
