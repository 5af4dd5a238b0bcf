#pragma once

#include <functional>

#include "harness/checks/probe.h"

namespace clew {

// --start-faults: calls `start`, which starts the servers that are down and waits for the cluster.
// Meanwhile one node crashes or is cut off, at one of its first file operations. After a crash,
// `start` is called again, as an operator would.
//
// False if a server has crashed by itself or does not stay up. It is left down, so that the run
// records its exit. Throws EnvironmentError if the servers run, but form no cluster.
bool start_under_faults(LiveRun& run, const std::function<void()>& start);

inline constexpr const char* did_not_form = "the cluster did not form under --start-faults";

}  // namespace clew
