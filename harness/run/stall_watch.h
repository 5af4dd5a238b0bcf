#pragma once

#include <atomic>
#include <mutex>
#include <set>
#include <string>
#include <thread>

#include "harness/checks/probe.h"
#include "harness/run/live_service.h"
#include "harness/run/runner.h"

namespace clew {

// Gives a stalled cluster or node every chance before liveness is judged, as clew may be the cause:
// the cluster's handicaps are lifted, and clients wait longer. It reports each notable stall, and
// records what the duties depend on: who votes, and which servers run again after an exit.
class StallWatch final : public Subscriber {
 public:
  StallWatch(LiveRun& run, LiveService& service) : run_(run), service_(service) {}

  void start(Runner& clients);
  void on(const ServerExit& exit) override;
  void see_restart(const std::string& node);  // One that no fault has recorded.

  // After the last load, which gave each stall its time unless it `was_cut_short`. Returns whether
  // one has lasted. The checks that follow still get the handicaps lifted if they wait long.
  bool end_load(bool was_cut_short);
  void stop() { thread_ = {}; }

 private:
  void look();
  void record_restarts();
  void record_voters();
  bool report(bool is_over);

  LiveRun& run_;
  LiveService& service_;
  Runner* clients_ = nullptr;
  bool are_handicaps_lifted_ = false;
  Nanos next_voters_{};

  std::mutex mutex_;  // Guards the next two.
  std::set<std::string> exited_{};
  bool has_load_ = true;

  std::jthread thread_;  // Last: it uses the others.
};

// The same for a cluster that is slow to start, for as long as the result is kept.
std::jthread lift_handicaps_of_slow_start(Cluster& cluster);

}  // namespace clew
