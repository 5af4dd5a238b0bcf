#include "nemesis/leader_claims.h"

#include <algorithm>
#include <thread>

#include "harness/roles.h"

namespace clew {

std::vector<std::optional<Leadership>> leader_claims(Cluster& cluster, HasPrimary& system,
                                                     Deadline deadline) {
  return leader_claims(cluster, system, leading_nodes(dynamic_cast<System&>(system), cluster), "",
                       deadline);
}

std::vector<std::optional<Leadership>> leader_claims(Cluster& cluster, HasPrimary& system,
                                                     std::span<const Node> asked,
                                                     const std::string& group, Deadline deadline) {
  const auto nodes = cluster.nodes();
  std::vector<std::optional<Leadership>> claims(nodes.size());
  std::vector<std::jthread> requests;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (std::ranges::count(asked, nodes[i].id, &Node::id) == 0 ||
        cluster.status(nodes[i]).life != Life::running)
      continue;
    requests.emplace_back([&, i] {
      try {
        claims[i] = system.leadership_of(group, cluster, nodes[i], deadline);
      } catch (const std::exception&) { claims[i].reset(); }
    });
  }
  requests.clear();
  return claims;
}

}  // namespace clew
