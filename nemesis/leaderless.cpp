#include "nemesis/leaderless.h"

#include <map>
#include <string>

namespace clew {
namespace {

// A node that is still starting does not respond, and must not hold up the run.
constexpr Nanos survey_timeout = std::chrono::milliseconds(80);
constexpr Nanos leaderless_timeout = std::chrono::seconds(1);
constexpr Nanos leaderless_poll = std::chrono::milliseconds(20);

}  // namespace

std::optional<Node> find_leaderless(Cluster& cluster, HasPrimary& system) {
  std::optional<Node> found;
  std::map<std::string, std::size_t> named;
  bool has_leader = false;
  for (const Node& node : cluster.nodes()) {
    const auto claim = system.leadership(cluster, node, Clock::now() + survey_timeout);
    if (!claim) continue;
    if (claim->leader.empty())
      found = node;
    else if (2 * ++named[claim->leader] > cluster.nodes().size())
      has_leader = true;
  }
  return has_leader ? found : std::nullopt;
}

bool await_leader_at(Cluster& cluster, HasPrimary& system, const Node& node, Deadline deadline,
                     const std::stop_token& stop) {
  while (cluster.status(node).life != Life::gone) {
    const auto claim = system.leadership(cluster, node, Clock::now() + leaderless_timeout);
    if (claim && !claim->leader.empty()) break;
    if (left(deadline) == Nanos{0} || !sleep_for(leaderless_poll, stop)) return false;
  }
  return true;
}

}  // namespace clew
