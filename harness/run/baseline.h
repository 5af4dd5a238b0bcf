#pragma once

#include <stop_token>
#include <string>
#include <vector>

#include "harness/cluster.h"
#include "harness/records/roster.h"
#include "harness/system.h"

namespace clew {

struct BaselineSetting {
  Cluster& cluster;
  System& system;
  std::vector<std::string> operations{};  // Those that the workload sends.
  int concurrency = 1;
  Nanos op_timeout{};
  Nanos patience = std::chrono::seconds(60);
  // If one node alone serves for this long, only the leader does in this system.
  Nanos wait_for_second_node = std::chrono::seconds(2);
  bool is_toml_system = false;
};

struct Baseline {
  std::string write{};  // The operation that it wrote with; empty if none leaves a lasting value.
  Nanos latency{};      // Of its quickest write.
  std::vector<std::string> readers{}, writers{};  // The nodes that served one, all at one time.
};

Roster roster_after(const Baseline& baseline, const System& system, Nanos start_time);
// Nodes that have no clients count as witnesses.
void add_roles(Roster& roster, const System& system, const Cluster& cluster);

// Waits until the run's clients have started, each node is ready and a write has succeeded. A fault
// before that would be blamed for a cold start. Its requests use keys of their own, outside the
// history. Returns at once on a stop; throws EnvironmentError with what is missing.
Baseline await_baseline(const BaselineSetting& setting, const std::stop_token& stop);

}  // namespace clew
