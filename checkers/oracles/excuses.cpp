#include "checkers/oracles/excuses.h"

#include <algorithm>
#include <set>

#include "harness/fault_effects.h"

namespace clew {
namespace {

// One that failed half way names whom it got to.
bool hits(const FaultRecord& fault, const std::string& node) {
  const std::vector<std::string> hit = nodes_hit(fault.hit);
  if (hit.empty()) return fault.applied != never;
  return std::find(hit.begin(), hit.end(), node) != hit.end();
}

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

bool ruins_data(const FaultRecord& fault, const std::string& node) {
  return effects_of(fault).corrupts_data && hits(fault, node);
}

Cause excuse_for_data(const std::vector<FaultRecord>& faults) {
  for (const FaultRecord& fault : faults) {
    if (!effects_of(fault).corrupts_data || fault.applied == never) continue;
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
  return (effects_of(fault).may_crash_server && hits(fault, node)) || ruins_data(fault, node) ||
         bends_timers(fault);
}

bool may_end_server_later(const FaultRecord& fault, const std::string& node) {
  const FaultEffects effects = effects_of(fault);
  const bool starts_anew = effects.changes_membership || effects.ends_with_restart;
  return starts_anew && fault.error.empty() ? ruins_data(fault, node) : may_end_server(fault, node);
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
    if (fault.applied != never && fault.healed == never)
      return {fault.id + "-was-not-healed", fault.id + " was not healed"};
    // One that hit nobody has sent no request.
    if (effects_of(fault).changes_membership && !fault.error.empty() && !fault.hit.is_nil())
      return {fault.id + "-may-have-left-the-cluster-without-a-majority",
              fault.id + " may have left the cluster without a majority: " + fault.error};
    if (bends_timers(fault))
      return {fault.id + "-bent-the-clocks-that-timers-run-on",
              fault.id + " skewed the clocks that timers run on"};
    if (!effects_of(fault).corrupts_data || fault.applied == never) continue;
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

bool is_excused_from_serving(const std::string& node, std::vector<FaultRecord> faults,
                             std::size_t nodes) {
  std::erase_if(faults, [&](const FaultRecord& fault) {
    return effects_of(fault).changes_membership && fault.applied == never &&
           fault.healed != never && !hits(fault, node);
  });
  return !excuse_for_silence(faults, nodes).empty();
}

}  // namespace clew
