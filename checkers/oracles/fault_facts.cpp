#include "checkers/oracles/fault_facts.h"

#include <algorithm>

#include "harness/fault_effects.h"
#include "harness/util/nearest.h"

namespace clew {

std::string names_listed(const std::vector<std::string>& nodes) {
  std::string text;
  for (std::size_t i = 0; i < nodes.size(); ++i)
    text += (i == 0 ? "" : i + 1 < nodes.size() ? ", " : " and ") + nodes[i];
  return text;
}

bool was_left_out(const FaultRecord& fault) {
  return fault.applied == never && fault.healing == never;
}

bool had_begun(const FaultRecord& fault, Nanos time) {
  return std::min(fault.due, fault.applied) <= time;
}

bool is_unhealed(const FaultRecord& fault) {
  return fault.applied != never && fault.healed == never;
}

// One that failed half way names whom it got to.
bool has_affected(const FaultRecord& fault, const std::string& node) {
  const std::vector<std::string> hit = nodes_hit(fault.hit);
  return hit.empty() ? fault.applied != never
                     : contains(hit, node) && !contains(fault.spared, node);
}

// One that hit nobody has sent no request.
bool is_unsettled_change(const FaultRecord& fault) {
  return !fault.error.empty() && !fault.hit.is_nil() && !fault.verified_healed &&
         effects_of(fault).changes_membership;
}

bool corrupted_any_data(const FaultRecord& fault) {
  return fault.applied != never && effects_of(fault).corrupts_data &&
         (fault.spared.empty() || fault.spared.size() < nodes_hit(fault.hit).size());
}

bool may_be_gray_failure(const FaultRecord& fault) {
  const FaultEffects effects = effects_of(fault);
  return effects.impairs_nodes || effects.spares_new_connections;
}

bool was_being_removed(const std::vector<FaultRecord>& faults, const std::string& node,
                       Nanos time) {
  return time != never && std::ranges::any_of(faults, [&](const FaultRecord& fault) {
           return had_begun(fault, time) && time - time_to_give_up <= fault.healed &&
                  effects_of(fault).changes_membership && has_affected(fault, node);
         });
}

}  // namespace clew
