#include "harness/checks/explained_panics.h"

#include <algorithm>

#include "checkers/oracles/excuses.h"
#include "harness/fault_effects.h"

namespace clew {
namespace {

constexpr Nanos log_lag = std::chrono::seconds(1);

// A panic gets the time at which it was read. The logs are read to their end before a server
// starts, so after a restart it is the new process that panics.
Nanos lag_after(const FaultRecord& fault) {
  const FaultEffects effects = effects_of(fault);
  const bool has_restarted =
      effects.ends_with_restart || (effects.changes_membership && fault.verified_healed);
  return has_restarted && fault.error.empty() ? Nanos{0} : log_lag;
}

}  // namespace

bool may_explain_panic(const FaultRecord& fault, const std::string& node, Nanos time) {
  if (time < std::min(fault.due, fault.applied)) return false;
  if (time - lag_after(fault) <= fault.healed) return may_end_server(fault, node);
  return effects_of(fault).changes_membership ? ruins_data(fault, node)
                                              : may_end_server_later(fault, node);
}

bool is_inexcusable_panic(const std::string& node, Nanos now,
                          const std::vector<FaultRecord>& faults) {
  return std::ranges::none_of(faults, [&](const FaultRecord& fault) {
    const FaultEffects effects = effects_of(fault);
    if (fault.due == never) return false;
    // Whom it hits may not be known yet, nor whether a membership change will fail.
    if (now - lag_after(fault) <= fault.healed)
      return effects.may_crash_server || effects.corrupts_data || effects.bends_timers ||
             effects.changes_membership;
    return may_explain_panic(fault, node, now);
  });
}

}  // namespace clew
