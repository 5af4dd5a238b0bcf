#pragma once

#include <atomic>
#include <map>
#include <string>
#include <vector>

#include "harness/checks/probe.h"
#include "harness/run/exit_watch.h"
#include "harness/run/stall_watch.h"

namespace clew {

// Keeps the stacks of all servers at the first stall of a run. Thread-safe.
class StackDumps {
 public:
  StackDumps(LiveRun& run, ExitWatch& exits, StallWatch& stalls)
      : run_(run), exits_(exits), stalls_(stalls) {}

  // They differ for a server that exits with its dump, as one in Go does.
  void take_if_harmless() { take(IfFatal::spare); }
  void take_and_go_on();
  void take_at_end() { take(IfFatal::leave_down); }

 private:
  enum class IfFatal : std::uint8_t { spare, restart, leave_down };

  void take(IfFatal if_fatal);
  std::map<std::string, std::string> dump_all(IfFatal if_fatal, std::vector<Node>& ended);

  LiveRun& run_;
  ExitWatch& exits_;
  StallWatch& stalls_;
  std::atomic<bool> is_taken_{false};
};

}  // namespace clew
