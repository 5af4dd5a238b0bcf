#include "reports/results/suspects.h"

#include <algorithm>
#include <tuple>

#include "harness/fault_effects.h"
#include "harness/records/diagnoses.h"
#include "harness/util/nearest.h"
#include "reports/results/node_parts.h"

namespace clew {
namespace {

// Of a cut it is the smaller side that suffers.
bool strikes(const FaultRecord& fault, const std::string& node) {
  const FaultEffects effects = effects_of(fault);
  if (const auto& cut = effects.cut; cut && cut->second.size() < cut->first.size())
    return contains(cut->second, node);
  return !effects.clients_only && contains(nodes_hit(fault.hit), node);
}

}  // namespace

bool loses_data(const FaultRecord& fault) {
  const FaultEffects effects = effects_of(fault);
  return effects.loses_unsynced_writes || effects.loses_failed_writes || effects.corrupts_data;
}

std::vector<const FaultRecord*> suspects(const Results& results, const RuledFinding& finding) {
  std::vector<const FaultRecord*> found;
  const FaultRecord *last = nullptr, *last_stop = nullptr;
  // A split brain may show on either side, but begins with the one that is left behind.
  const auto& split = finding.split_brain;
  const std::string& node =
      split && !split->loser.nodes.empty() ? split->loser.nodes.front() : finding.node;
  for (const FaultRecord& fault : results.faults) {
    if (contains(finding.window.faults, fault.id)) found.push_back(&fault);
    const FaultEffects effects = effects_of(fault);
    if (!fault.verified || fault.applied > finding.window.to || effects.observes_only ||
        !strikes(fault, node))
      continue;
    if (last == nullptr || fault.applied > last->applied) last = &fault;
    if (effects.stops_nodes && !effects.freezes &&
        (last_stop == nullptr || fault.applied > last_stop->applied))
      last_stop = &fault;
  }
  const bool is_stale =
      finding.diagnosis == stale_read_diagnosis || contains(results.stale_keys, finding.key);
  std::ranges::stable_sort(found, std::greater(), [&](const FaultRecord* fault) {
    const FaultEffects effects = effects_of(*fault);
    const bool on_node = strikes(*fault, node);
    // A lost write shows on any node, not only on the one that lost it.
    const bool took_data = !is_stale && loses_data(*fault) && (on_node || !finding.key.empty());
    return std::tuple(!effects.observes_only, took_data ? nodes_hit(fault->hit).size() : 0, on_node,
                      effects.stops_nodes || effects.only_cuts_links,
                      strikes(*fault, fault->leader), !effects.clients_only, fault->applied);
  });
  for (const FaultRecord* fault : {last, last_stop})
    if (fault != nullptr && std::ranges::count(found, fault) == 0) found.push_back(fault);
  return found;
}

const FaultRecord* unconfirmed_fault(const Results& results, const RuledFinding& finding) {
  const FaultRecord* last = nullptr;
  for (const FaultRecord& fault : results.faults)
    if (!fault.verified && fault.applied <= finding.window.to &&
        fault.healed >= finding.window.from && !only_observes(fault) &&
        (last == nullptr || fault.applied > last->applied))
      last = &fault;
  return last;
}

}  // namespace clew
