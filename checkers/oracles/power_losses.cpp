#include "checkers/oracles/power_losses.h"

#include <algorithm>
#include <set>

#include "harness/fault_effects.h"

namespace clew {

MajorityPowerLoss majority_power_loss(const std::vector<FaultRecord>& faults, std::size_t nodes) {
  std::vector<const FaultRecord*> losses;
  for (const FaultRecord& fault : faults) {
    const FaultEffects effects = effects_of(fault);
    if ((effects.loses_unsynced_writes || effects.loses_failed_writes) && fault.applied != never)
      losses.push_back(&fault);
  }
  MajorityPowerLoss found;
  std::set<std::string> ever;
  for (const FaultRecord* loss : losses) {
    std::set<std::string> so_far, down;
    for (const FaultRecord* other : losses) {
      if (other->applied > loss->applied) continue;
      for (const std::string& node : nodes_hit(other->hit)) {
        so_far.insert(node);
        if (other->healed >= loss->applied) down.insert(node);
      }
    }
    if (2 * so_far.size() > nodes) found.in_turn = std::min(found.in_turn, loss->applied);
    if (2 * down.size() > nodes) found.at_once = std::min(found.at_once, loss->applied);
    ever.merge(so_far);
  }
  found.nodes.assign(ever.begin(), ever.end());
  return found;
}

}  // namespace clew
