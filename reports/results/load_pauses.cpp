#include "reports/results/load_pauses.h"

#include <algorithm>

#include "harness/fault_effects.h"

namespace clew {

LoadPauses::LoadPauses(const std::vector<FaultRecord>& faults, bool of_writes) {
  std::vector<std::pair<Nanos, Nanos>> all;
  for (const FaultRecord& fault : faults) {
    const FaultEffects effects = effects_of(fault);
    if (fault.applied != never &&
        ((of_writes && effects.pauses_writes) || (effects.pauses_clients && fault.target == "all")))
      all.emplace_back(fault.applied, fault.healed);
  }
  std::ranges::sort(all);
  for (const auto& pause : all)
    if (pauses_.empty() || pause.first > pauses_.back().second)
      pauses_.push_back(pause);
    else
      pauses_.back().second = std::max(pauses_.back().second, pause.second);
}

Nanos LoadPauses::unpaused(Nanos from, Nanos to) const {
  Nanos length = to - from;
  for (auto it = std::ranges::upper_bound(pauses_, from, {}, &std::pair<Nanos, Nanos>::second);
       it != pauses_.end() && it->first < to; ++it)
    length -= std::min(to, it->second) - std::max(from, it->first);
  return length;
}

Nanos LoadPauses::first_chance(Nanos from) const {
  constexpr Nanos between_requests = std::chrono::milliseconds(100);
  const auto it = std::ranges::upper_bound(pauses_, from, {}, &std::pair<Nanos, Nanos>::second);
  const bool follows = it != pauses_.end() && it->first <= from + between_requests;
  return follows && it->second != never ? it->second : from;
}

}  // namespace clew
