#include "nemesis/schedule/failed_steps.h"

#include <algorithm>

namespace clew {

bool waits_in_vain(const FaultRecord& step, const std::vector<FaultRecord>& round) {
  return std::ranges::any_of(round, [&](const FaultRecord& other) {
    if (other.applied != never || other.error.empty()) return false;
    const auto needs_it = [&](const Trigger& it) {
      return other.id == it.match || other.id == it.after;
    };
    if (step.due == never) return needs_it(step.on);
    // One that got half way is undone first.
    const bool is_over = other.due == never || other.healed != never;
    return step.applied != never && is_over && needs_it(step.until);
  });
}

}  // namespace clew
