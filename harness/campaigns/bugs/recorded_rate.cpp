#include "harness/campaigns/bugs/recorded_rate.h"

#include <cmath>

#include "harness/fault_effects.h"

namespace clew {

void RecordedRate::add(bool has_failed, const std::vector<FaultRecord>& played) {
  ++rate.tries;
  if (!has_failed) return;
  const std::set<std::string> applied = applied_fault_names(played);
  if (++rate.hits == 1) faults = applied;
  std::erase_if(faults, [&](const std::string& name) { return !applied.contains(name); });
}

std::uint64_t RecordedRate::runs_to_verify() const {
  constexpr double chance_to_miss = 0.01;
  if (rate.hits == 0) return rate.tries;  // No number is enough, but one of them may fail.
  return static_cast<std::uint64_t>(std::ceil(std::log(chance_to_miss) / std::log1p(-rate.low())));
}

std::set<std::string> applied_fault_names(const std::vector<FaultRecord>& played) {
  std::set<std::string> names;
  for (const FaultRecord& fault : played)
    if (fault.applied != never && !effects_of(fault).observes_only)
      names.insert(fault.fault + (fault.on.event.empty() ? "" : " on " + fault.on.event));
  return names;
}

}  // namespace clew
