#include "nemesis/leader_agreement.h"

#include <set>

#include "harness/util/polling.h"
#include "nemesis/leader_claims.h"

namespace clew {

bool await_same_leader(Cluster& cluster, HasPrimary& system, Nanos timeout, Deadline deadline,
                       const std::stop_token& stop) {
  const Deadline began = Clock::now();
  do {
    std::set<std::string> leaders;
    for (const auto& claim : leader_claims(cluster, system, Clock::now() + timeout))
      if (claim) leaders.insert(claim->leader);
    if (leaders.size() <= 1 && !leaders.contains("")) return true;
  } while (sleep_for(poll_pause(std::chrono::milliseconds(20), Clock::now() - began), stop) &&
           left(deadline) > Nanos{0});
  return false;
}

}  // namespace clew
