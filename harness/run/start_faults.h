#pragma once

#include <cstdint>
#include <functional>
#include <stdexcept>
#include <vector>

#include "harness/checks/probe.h"
#include "harness/records/moment.h"
#include "harness/run/message_watch.h"

namespace clew {

// The step of --start-faults: one of `nodes` crashes or is cut off at an early file operation.
FaultRecord draw_start_fault(const std::vector<std::string>& nodes, const System& system,
                             std::uint64_t seed);

// Plays the round `first-start` while the cluster forms.
class FirstStart {
 public:
  FirstStart(LiveRun& run, std::vector<FaultRecord> round, MessageWatch* messages)
      : run_(run), round_(std::move(round)), messages_(messages) {}

  // `start` starts the servers that are down and waits for the cluster. After a crash it is called
  // again, as an operator would.
  //
  // False if a server has crashed by itself or does not stay up. It is left down, so that the run
  // records its exit. Throws NotFormed if the servers run, but form no cluster.
  bool play(const std::function<void()>& start);

  // The run's clock begins later, so all their times are zero.
  const std::vector<FaultRecord>& records() const { return round_; }
  const std::vector<Moment>& moments() const { return moments_; }

 private:
  std::string start_under_faults(const std::function<std::string()>& try_to_start);

  LiveRun& run_;
  std::vector<FaultRecord> round_;
  MessageWatch* messages_;
  std::vector<Moment> moments_{};
};

struct NotFormed : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// By a signal, or after words that report a defect.
bool has_crashed_server(Cluster& cluster, const System& system);

}  // namespace clew
