#include "nemesis/leader_claims.h"

#include <thread>

namespace clew {

std::vector<std::optional<Leadership>> leader_claims(Cluster& cluster, HasPrimary& system,
                                                     Deadline deadline) {
  const auto nodes = cluster.nodes();
  std::vector<std::optional<Leadership>> claims(nodes.size());
  std::vector<std::jthread> requests;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (cluster.status(nodes[i]).life != Life::running) continue;
    requests.emplace_back([&, i] {
      try {
        claims[i] = system.leadership(cluster, nodes[i], deadline);
      } catch (const std::exception&) { claims[i].reset(); }
    });
  }
  requests.clear();
  return claims;
}

}  // namespace clew
