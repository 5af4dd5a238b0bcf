#pragma once

#include <memory>
#include <stop_token>

#include "harness/capabilities/absent_learner.h"
#include "harness/cluster.h"
#include "harness/lab/tcp_streams.h"

namespace clew::sim {

// Why a simulated cluster cannot do that; empty if it can.
inline std::string why_not_simulated(Need need) {
  switch (need) {
    case Need::mangle_packets: return "the simulator has TCP's streams, not its frames";
    case Need::limit_memory: return "the simulator leaves memory to the real machine";
    case Need::pipe_logs: return "simulated servers print into files";
    default: return {};
  }
}

// The nodes of a Simulation, for its first guest. They are n1 (10.88.0.1), n2, ..., as in the lab.
// Their logs are in run_folder()/nodes, and their other files are copied there at the end.
class SimulatedCluster : public Cluster, public HasUnusedAddresses, public TapsStreams {
 public:
  static std::unique_ptr<SimulatedCluster> make(int nodes, bool lossy_disks);

  // Is stopped when the user interrupts the run.
  virtual std::stop_token interrupts() const = 0;
};

}  // namespace clew::sim
