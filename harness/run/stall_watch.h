#pragma once

#include <mutex>
#include <thread>

#include "harness/checks/probe.h"
#include "harness/run/open_stalls.h"
#include "harness/run/runner.h"

namespace clew {

// Gives a stalled cluster or node every chance before liveness is judged, as clew may be the cause:
// the cluster's handicaps are lifted, and clients wait longer. It reports each notable stall.
class StallWatch final : public Subscriber {
 public:
  explicit StallWatch(LiveRun& run) : run_(run), stalls_(run.setting.verbs) {}

  void start(Runner& clients);
  void on(const OperationEvent& event) override;
  void on(const FaultEvent& event) override;

  bool awaits_node(Nanos failing_at) const;
  // After the last load, which gave each stall its time unless it `was_cut_short`. Returns whether
  // one has lasted. The checks that follow still get the handicaps lifted if they wait long.
  bool end_load(bool was_cut_short);
  void stop() { thread_ = {}; }

 private:
  void look();
  bool report(bool is_over);

  LiveRun& run_;
  Runner* clients_ = nullptr;
  bool are_handicaps_lifted_ = false;
  mutable std::mutex mutex_;  // Guards the next two.
  OpenStalls stalls_;
  bool has_load_ = true;
  std::jthread thread_;  // Last: it uses the others.
};

// The same for a cluster that is slow to start, for as long as the result is kept.
std::jthread lift_handicaps_of_slow_start(Cluster& cluster);

}  // namespace clew
