#pragma once

#include <functional>
#include <stdexcept>

#include "harness/checks/probe.h"

namespace clew {

// --start-faults: calls `start`, which starts the servers that are down and waits for the cluster.
// Meanwhile one node crashes or is cut off, at one of its first file operations. After a crash,
// `start` is called again, as an operator would.
//
// False if a server has crashed by itself or does not stay up. It is left down, so that the run
// records its exit. Throws NotFormed if the servers run, but form no cluster.
bool start_under_faults(LiveRun& run, const std::function<void()>& start);

struct NotFormed : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// By a signal, or after words that report a defect.
bool has_crashed_server(Cluster& cluster, const System& system);

}  // namespace clew
