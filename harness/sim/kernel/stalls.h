#pragma once

#include <map>
#include <string>

#include "harness/sim/kernel/scheduler.h"

namespace clew::sim {

// Holds single threads at a system call, as a busy or swapping machine does.
class Stalls {
 public:
  explicit Stalls(Scheduler& scheduler) : scheduler_(scheduler) {}

  // Takes the thread of `node` that makes a call after `skip` others.
  void arm(const std::string& owner, int node, int skip) { stalls_[owner] = {node, skip}; }
  std::string victim(const std::string& owner) const;  // "thread 12, at fsync"; empty if none yet.
  void release(const std::string& owner);

  // Before each call, and when its thread wakes in it. True if the thread is held now.
  bool hold(Thread& thread) { return !stalls_.empty() && take(thread); }

 private:
  struct Stall {
    int node = 0, skip = 0;
    Tid thread = 0;
    long call = 0;
  };

  bool take(Thread& thread);

  Scheduler& scheduler_;
  std::map<std::string, Stall> stalls_{};
};

}  // namespace clew::sim
