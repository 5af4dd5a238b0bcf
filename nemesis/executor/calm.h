#pragma once

#include <functional>
#include <string>

#include "nemesis/executor/executor.h"

namespace clew {

// Whether the cluster has recovered from the last fault. A round in one that is still busy shows
// nothing, and may keep it busy for the whole run. For one thread at a time.
class Calm {
 public:
  // Only a write that succeeds this long after a heal was not already under way.
  static constexpr Nanos usual_quiet = std::chrono::milliseconds(200);

  explicit Calm(const FaultExecutor& faults) : faults_(faults) {}

  // Writes succeed, and no fault is in force but those of `round`.
  bool holds(const std::string& round, Nanos quiet = usual_quiet) const;
  // Waits some seconds for that; if no write succeeds at all, until that is a finding. Calls
  // `on_look` each time.
  void await(
      const std::string& round, Nanos quiet, const std::stop_token& stop,
      const std::function<void()>& on_look = [] {}) const;

  // These two shorten the wait for the last node to serve again.
  void limit_straggler_wait(Nanos most) { straggler_wait_ = std::min(straggler_wait_, most); }
  void excuse_stragglers();

 private:
  Nanos last_write() const;
  bool awaits_write(Nanos quiet) const;
  bool is_stalled() const;

  const FaultExecutor& faults_;
  const Asker* const clients_ = faults_.arena().asker;
  Nanos straggler_wait_ = std::chrono::seconds(1), next_straggler_wait_{};
};

}  // namespace clew
