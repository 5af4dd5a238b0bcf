#include "reports/results/circumstances.h"

#include <algorithm>

#include "harness/fault_effects.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"
#include "reports/results/fingerprint.h"
#include "reports/results/reigns.h"
#include "reports/results/waivers.h"

namespace clew {
namespace {

// Whether such a fault was in force at the first symptom, or had been healed just before it.
template <class Fits>
bool follows_fault(const Results& results, const RuledFinding& finding, const Fits& fits) {
  constexpr Nanos recently = std::chrono::seconds(3);  // An election, and a read after it.
  return std::ranges::any_of(results.faults, [&](const FaultRecord& fault) {
    return !fault.hit.is_nil() && std::min(fault.due, fault.applied) <= finding.at &&
           fault.healed >= finding.at - recently && fits(fault, effects_of(fault));
  });
}

// A poll may see an election only after its first symptom.
std::string kind_of_leader(const Results& results, const std::string& node,
                           const RuledFinding& finding) {
  const Nanos at = finding.at;
  constexpr Nanos polling_lag = std::chrono::seconds(1);
  std::vector<LeaderSpan> all = reigns(results, finding.group);
  std::erase_if(all, [&](const LeaderSpan& it) { return it.from > at + polling_lag; });
  if (all.size() < 2) return {};
  const LeaderSpan& newest = *std::ranges::max_element(
      all, {}, [](const LeaderSpan& it) { return std::pair(it.term, it.from); });
  if (newest.node == node) return newest.from > at - polling_lag ? "new leader" : "";
  const auto still_leads = [&](const LeaderSpan& it) {
    return it.node == node && it.to > at - polling_lag;
  };
  return std::ranges::any_of(all, still_leads) ? "deposed leader" : "";
}

std::string kind_of_node(const Results& results, const RuledFinding& finding) {
  if (follows_fault(results, finding, [&](const FaultRecord& fault, const FaultEffects& effects) {
        return effects.stops_nodes && effects.restarts_servers && fault.healing <= finding.at &&
               contains(nodes_hit(fault.hit), finding.node);
      }))
    return "restarted node";
  // A follower may only have passed the request on.
  const std::string own = kind_of_leader(results, finding.node, finding);
  return own.empty() ? kind_of_leader(results, finding.leader, finding) : own;
}

}  // namespace

std::string circumstances_of(const Results& results) {
  const auto finding = std::ranges::find_if(results.findings, [](auto& it) { return !it.waiver; });
  if (finding == results.findings.end() || finding->at == never || !finding->signature.text.empty())
    return {};
  std::vector<std::string> parts;
  if (const std::string node = kind_of_node(results, *finding); !node.empty())
    parts.push_back("at a " + node);
  if (follows_fault(results, *finding,
                    [](const FaultRecord& /*fault*/, const FaultEffects& effects) {
                      return effects.changes_membership;
                    }))
    parts.emplace_back("after a membership change");
  return join(parts, ", ");
}

}  // namespace clew
