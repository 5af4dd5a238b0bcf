#include "harness/run/recovery.h"

#include <algorithm>

#include "checkers/oracles/tolerance.h"
#include "harness/error.h"

namespace clew {
namespace {

// False if there is none.
bool restart_exited_servers(Cluster& cluster, System& system) try {
  bool any = false;
  for (const Node& node : cluster.nodes())
    for (const Node& server : cluster.servers(node)) {
      if (cluster.status(server).life != Life::gone) continue;
      if (Disk* disk = cluster.disk(node)) disk->counts();
      system.start(cluster, server);
      any = true;
    }
  return any;
} catch (const EnvironmentError&) { return false; }  // Its machine or disk is gone, by our doing.

}  // namespace

std::string await_recovery(Cluster& cluster, System& system, const std::vector<FaultRecord>& faults,
                           const std::stop_token& stop, Nanos patience) {
  const Deadline deadline = Clock::now() + patience;
  const auto may_be_blamed = [&](const Node& node) {
    return cluster.status(node).life == Life::gone &&
           rule_on({Incident::Kind::failed_start, never, node.name}, faults).outcome ==
               Outcome::invalid;
  };
  while (true) {
    try {
      system.await_ready(cluster, std::max(deadline, Clock::now() + patience / 10));
      return {};
    } catch (const EnvironmentError& e) {
      if (std::ranges::none_of(cluster.nodes(), may_be_blamed) ||
          !sleep_for(std::min(left(deadline), patience / 10), stop) || left(deadline) == Nanos{0} ||
          !restart_exited_servers(cluster, system))
        return e.what();
    }
  }
}

}  // namespace clew
