#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/fault_record.h"

namespace clew {

// Two sets of nodes with no link between them.
struct CutSides {
  std::vector<std::string> first{}, second{};
  bool clients_too = false;  // No client reaches the first side either.
};

// How wrong the wall clock of a node is.
struct ClockSkew {
  Nanos by{};
  double rate = 0;     // Seconds gained each second.
  bool always = true;  // Otherwise it alternates with the true time.
};

// What a fault does to a run. Oracles, reports and the scheduler read this, never a fault's name.
// A fault that declares nothing excuses nothing, and may have disturbed any node.
struct FaultEffects {
  // Servers, on the nodes that it hit.
  bool stops_nodes = false;       // They serve nothing until it is healed,
  bool freezes = false;           // and their processes live on,
  bool intermittent = false;      // or they run now and then in between.
  bool restarts_servers = false;  // It may replace a process, even one that is frozen.
  bool may_crash_server = false;  // A correct server may exit or panic because of it.
  bool upgrades = false;          // They get their next version.

  // Data and membership.
  bool corrupts_data = false;  // It may change or lose what was safely on disk.
  bool loses_unsynced_writes = false;
  bool loses_failed_writes = false;  // What a failed fsync did not save is gone at a restart.
  bool compacts = false;
  bool changes_membership = false;  // If it fails halfway, there may be no majority left.

  // Clocks.
  std::optional<ClockSkew> clock_skew{};
  bool bends_timers = false;  // The monotonic clock is wrong too, on which timers run.

  // The network.
  bool only_cuts_links = false;   // It touches no server.
  std::optional<CutSides> cut{};  // Once it has been applied, if the cut has two sides.
  // Writes must succeed if a majority is fully connected. Its `hit` has "views" (the nodes that
  // each node reaches) and, for one of a list, "network" and "of" (which of how many it is).
  bool partial_network = false;
  bool needs_voter = false;  // An election needs the votes of the nodes that it hit.

  // Clients.
  bool clients_only = false;   // It breaks nothing of the system.
  bool observes_only = false;  // It is a check that hardly disturbs the load: reports leave it out.
  bool pauses_clients = false;
  bool writes_large_values = false;
  bool floods = false;  // It adds as much load as the machine can serve.

  // What it needs from the rest of the run.
  bool needs_small_values = false;
  bool needs_fast_links = false;  // No delay is added to a scenario that has it.
  // The fault that takes its place in scenarios where disks cannot lose writes.
  std::string_view without_lossy_disks{};

  bool pauses_writes = false;  // Clients only read.
  // Its heal starts new processes on intact data, so it explains no later crash or silence.
  bool ends_with_restart = false;
  bool graceful = false;  // It asks servers to stop, which does not count as a crash.
  // It changes no server, setting, member or data, and adds no load to speak of. No other fault is
  // allowed on an existing cluster.
  bool spares_servers = false;

  bool fails_disk_calls = false;
  bool limits_memory = false;
  bool corrupts_at_power_loss = false;  // It corrupts data only if a power loss follows.

  // The nodes that it hit may be slow or fail, and nothing disturbs the others or their links.
  bool impairs_nodes = false;
  std::string_view injected_error{};  // With which it makes calls fail: "EIO".
  // It disturbs only connections that are open, and no server: new connections work.
  bool spares_new_connections = false;
};

// The effects that the fault of this record declares; none if no such fault is linked. The record
// may be only a plan, such as {.fault = "disk", .kind = "full"}, or be read from a damaged file.
FaultEffects effects_of(const FaultRecord& record);

// Called by Register<Fault, ...> for a fault that has `static FaultEffects effects(record)`.
void declare_effects(std::string_view fault, FaultEffects (*effects)(const FaultRecord&));

// A parameter as it was recorded, unchecked; empty if the record has none of that name.
std::string parameter_of(const FaultRecord& record, std::string_view name);
bool has_flag(const FaultRecord& record, std::string_view name);  // Recorded, and not as "false".

}  // namespace clew
