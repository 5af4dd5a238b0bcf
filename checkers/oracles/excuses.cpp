#include "checkers/oracles/excuses.h"

#include <algorithm>
#include <set>

#include "harness/fault_effects.h"
#include "harness/fault_state/heal_codes.h"
#include "harness/util/nearest.h"

namespace clew {
namespace {

// Timers that a server set while its clock was ahead fire that much later.
bool bends_timers(const FaultRecord& fault) {
  return fault.applied != never && effects_of(fault).bends_timers;
}

}  // namespace

// Also a part of cause codes, so its wording must stay.
std::string names_listed(const std::vector<std::string>& nodes) {
  std::string text;
  for (std::size_t i = 0; i < nodes.size(); ++i)
    text += (i == 0 ? "" : i + 1 < nodes.size() ? ", " : " and ") + nodes[i];
  return text;
}

bool was_left_out(const FaultRecord& fault) {
  return fault.applied == never && fault.healing == never;
}

bool concerns_clients_only(const FaultRecord& fault) { return effects_of(fault).clients_only; }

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

bool ruins_data(const FaultRecord& fault, const std::string& node) {
  return effects_of(fault).corrupts_data && has_affected(fault, node);
}

Cause excuse_for_data(const std::vector<FaultRecord>& faults) {
  for (const FaultRecord& fault : faults) {
    if (!corrupted_any_data(fault)) continue;
    const std::vector<std::string> hit = nodes_hit(fault.hit);
    const std::string nodes = names_listed(hit);
    return {fault.id + "-had-ruined-data" + (hit.empty() ? "" : "-of-" + nodes),
            fault.id + " had corrupted data" + (hit.empty() ? "" : " of " + nodes)};
  }
  return {};
}

Verdict unless_data_was_corrupted(Verdict finding, const Cause& what,
                                  const std::vector<FaultRecord>& faults) {
  const Cause excuse = excuse_for_data(faults);
  if (excuse.empty()) return finding;
  return {.outcome = Outcome::unknown,
          .cause = {what.code() + ",-but-" + excuse.code(), what + ", but " + excuse},
          .reason = std::move(finding.reason)};
}

bool may_end_server(const FaultRecord& fault, const std::string& node) {
  const FaultEffects effects = effects_of(fault);
  return has_affected(fault, node) &&
         (effects.may_crash_server || effects.corrupts_data || effects.bends_timers);
}

bool may_end_server_later(const FaultRecord& fault, const std::string& node) {
  return has_affected(fault, node) &&
         (effects_of(fault).corrupts_data || is_unsettled_change(fault));
}

bool is_remote_cause(const FaultRecord& fault, const std::string& node, Nanos time) {
  // A server does not give up in the same instant, and its exit is polled.
  constexpr Nanos time_to_give_up = std::chrono::seconds(5);
  return !ruins_data(fault, node) && time - time_to_give_up > fault.healed;
}

Cause crash_after_fault() {
  return {"a-server-crashed,-but-after-a-fault",
          "a server crashed, but an earlier fault may have harmed it"};
}

Cause excuse_for_silence(const std::vector<FaultRecord>& faults, std::size_t nodes, Nanos until) {
  std::set<std::string> ruined;
  std::string by;
  for (const FaultRecord& fault : faults) {
    if (fault.planned > until) continue;
    if (fault.heal_code == members_kept && fault.verified_healed) continue;  // It changed nothing.
    if (fault.applied != never && fault.healed == never)
      return {fault.id + "-was-not-healed", fault.id + " was not healed"};
    const bool was_under_way = !fault.error.empty() && !fault.hit.is_nil() &&
                               effects_of(fault).changes_membership &&
                               fault.healed > until - progress_limit;
    if (is_unsettled_change(fault) || was_under_way)
      return {fault.id + "-may-have-left-the-cluster-without-a-majority",
              fault.id + " may have left the cluster without a majority: " + fault.error};
    if (bends_timers(fault))
      return {fault.id + "-bent-the-clocks-that-timers-run-on",
              fault.id + " skewed the clocks that timers run on"};
    if (!corrupted_any_data(fault)) continue;
    by += (by.empty() ? "" : ", ") + fault.id;
    const std::vector<std::string> hit = nodes_hit(fault.hit);
    if (hit.empty())
      return {fault.id + "-may-have-ruined-the-data-of-a-majority",
              fault.id + " may have corrupted the data of a majority"};
    ruined.insert(hit.begin(), hit.end());
  }
  if (nodes == 0 || ruined.size() <= (nodes - 1) / 2) return {};
  const std::string some = std::to_string(ruined.size()), all = std::to_string(nodes);
  return {by + "-ruined-the-data-of-" + some + "-of-" + all + "-nodes",
          by + " corrupted the data of " + some + " of " + all + " nodes"};
}

// While others serve, a fault can be the reason only on the nodes that it hit, or on links.
bool is_excused_from_serving(const std::string& node, const std::vector<FaultRecord>& faults) {
  return std::ranges::any_of(faults, [&](const FaultRecord& fault) {
    const bool is_in_force = fault.applied != never && fault.healed == never;
    if (is_in_force && !effects_of(fault).changes_membership) return true;
    return may_end_server_later(fault, node) ||
           (has_affected(fault, node) && (is_in_force || bends_timers(fault)));
  });
}

bool is_excused_from_serving(const std::string& node, std::vector<FaultRecord> faults,
                             std::size_t nodes) {
  std::erase_if(faults, [&](const FaultRecord& fault) {
    return effects_of(fault).changes_membership && fault.applied == never &&
           fault.healed != never && !has_affected(fault, node);
  });
  return !excuse_for_silence(faults, nodes).empty();
}

}  // namespace clew
