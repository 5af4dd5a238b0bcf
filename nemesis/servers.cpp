#include "nemesis/servers.h"

#include <csignal>

#include "harness/error.h"

namespace clew {

std::vector<Node> servers_of(const Arena& arena, const std::vector<Node>& nodes) {
  std::vector<Node> servers;
  for (const Node& node : nodes)
    for (const Node& server : arena.cluster.servers(node)) servers.push_back(server);
  return servers;
}

void kill_and_await(Arena& arena, const std::vector<Node>& nodes, Deadline deadline) {
  for (const Node& node : nodes) arena.cluster.signal(node, SIGKILL);
  for (const Node& node : nodes)
    if (!arena.cluster.await(node, Life::gone, deadline))
      throw HarnessError(node.name + " did not die");
}

void start_unless_held(Arena& arena, const Node& node, const std::string& id) {
  for (const Node& server : arena.cluster.servers(node))
    if (arena.cluster.status(server).life == Life::gone && !arena.downs->is_held(server.text(), id))
      arena.system.start(arena.cluster, server);
}

}  // namespace clew
