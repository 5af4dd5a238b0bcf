#include "harness/run/leader_agreement.h"

#include <future>
#include <set>

namespace clew {

bool await_same_leader(Cluster& cluster, HasPrimary& system, Nanos timeout, Deadline deadline,
                       const std::stop_token& stop) {
  do {
    std::vector<std::future<std::optional<Leadership>>> claims;
    for (const Node& node : cluster.nodes())
      claims.push_back(std::async(std::launch::async, [&]() -> std::optional<Leadership> {
        try {
          return system.leadership(cluster, node, Clock::now() + timeout);
        } catch (const std::exception&) { return std::nullopt; }
      }));
    std::set<std::string> leaders;
    for (auto& claim : claims)
      if (const auto named = claim.get()) leaders.insert(named->leader);
    if (leaders.size() <= 1 && !leaders.contains("")) return true;
  } while (sleep_for(std::chrono::milliseconds(20), stop) && left(deadline) > Nanos{0});
  return false;
}

}  // namespace clew
