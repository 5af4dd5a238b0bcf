#pragma once

#include <functional>
#include <stop_token>
#include <utility>

#include "harness/run/live_service.h"
#include "harness/run/load_end.h"
#include "harness/run/runner.h"
#include "harness/run/spec.h"
#include "nemesis/executor/executor.h"

namespace clew {

// Sends a workload's requests: until the time limit, and beyond it while a liveness check needs
// them.
class LoadPhase {
 public:
  struct Setting {
    const RunSpec& spec;
    Generator& load;
    Runner& runner;
    const FaultExecutor& faults;
    const LiveService& writes;
    std::function<Nanos()> now{};
    std::function<double()> rate = [] { return 0.0; };  // What the system can take; 0: any.
    bool outlasts_outages = false;                      // See LoadEnd.
    std::function<Nanos()> extra_time = [] { return Nanos{0}; };
  };

  explicit LoadPhase(Setting setting)
      : setting_(std::move(setting)), end_(setting_.spec.time_limit) {}

  void run(Gen paced_load, const std::stop_token& stop);
  // A network or a node that must serve gets its full time: the end of the load would hide a stall.
  void outlast(const std::function<bool()>& is_stalled, const std::stop_token& stop);

  // After the last heal: whether only another write can show that the cluster is alive.
  bool needs_write() const;
  bool has_written() const { return setting_.writes.last_acknowledgement() >= Nanos{0}; }
  bool has_stalled() const;  // No write has succeeded for as long as a finding takes.
  // False if none succeeded in time. `was_repaired`: the heal did more than end faults.
  bool await_write(bool was_repaired, const std::stop_token& stop);
  // Until each node that fails has served, or has had its time.
  void await_nodes(const std::function<bool()>& is_open, const std::stop_token& stop);

 private:
  void send_slowly_while(const std::function<bool()>& condition, Nanos limit,
                         const std::stop_token& stop);
  Nanos last_heal() const;

  Setting setting_;
  LoadEnd end_;
};

}  // namespace clew
