#include "harness/systems/readiness.h"

#include <thread>

#include "harness/error.h"
#include "harness/net/http.h"

namespace clew {

void await_readiness(const Cluster& cluster, const std::string& system, Deadline deadline,
                     const std::function<std::string()>& obstacle) {
  std::string found = cluster.nodes().front().name + " was given no time to start";
  while (left(deadline) > Nanos{0}) {
    found = obstacle();
    if (found.empty()) return;
    for (const Node& node : cluster.nodes())
      for (const Node& server : cluster.servers(node))
        if (const ProcessStatus status = cluster.status(server); status.life == Life::gone)
          throw EnvironmentError(
              system + " is not ready: " + server.text() + " " + status.ending +
              "; its log: " + cluster.machine(node).kept_log(server.service).string());
    if (is_protocol_error(found)) break;
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
  }
  throw EnvironmentError(system + " is not ready: " + found);
}

}  // namespace clew
