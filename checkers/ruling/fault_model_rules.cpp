#include "checkers/ruling/fault_model_rules.h"

#include <algorithm>
#include <set>

#include "checkers/oracles/duties.h"
#include "checkers/oracles/fault_facts.h"
#include "checkers/ruling/stop_rules.h"
#include "harness/fault_effects.h"
#include "harness/fault_state/heal_codes.h"
#include "harness/util/nearest.h"

namespace clew {
namespace {

using SuspectTest = bool (*)(const FaultRecord&, const OracleFinding&);

// Those that pass `test`, had begun in time, and are not allowed for in the finding itself.
std::vector<const FaultRecord*> suspects_of(const OracleFinding& finding, const RunEvidence& run,
                                            SuspectTest test) {
  std::vector<const FaultRecord*> suspects;
  for (const FaultRecord& fault : run.faults)
    if (std::min({fault.due, fault.applied, fault.healing, fault.healed}) <= finding.time() &&
        !contains(finding.counted_faults, fault.id) && test(fault, finding))
      suspects.push_back(&fault);
  return suspects;
}

// While others serve, a fault can be the reason only on the nodes that it hit.
bool may_concern(const FaultRecord& fault, const OracleFinding& finding) {
  return finding.kind != OracleFinding::Kind::node_stall || has_affected(fault, finding.onset.node);
}

bool has_corrupted(const FaultRecord& fault, const OracleFinding& finding) {
  return corrupted_any_data(fault) && may_concern(fault, finding);
}

// A change that failed may be completed or undone for as long as the cluster has to recover.
bool has_left_members_open(const FaultRecord& fault, const OracleFinding& finding) {
  if (!effects_of(fault).changes_membership || !may_concern(fault, finding) ||
      (fault.heal_code == members_kept && fault.verified_healed))
    return false;
  const bool has_just_failed = !fault.error.empty() && !fault.hit.is_nil() &&
                               fault.healed > finding.time() - progress_limit &&
                               finding.kind != OracleFinding::Kind::node_stall;
  return is_unhealed(fault) || is_unsettled_change(fault) || has_just_failed;
}

// Whether the nodes that none of these faults hit are a majority.
bool leaves_majority(const std::vector<const FaultRecord*>& faults, const RunEvidence& run) {
  std::set<std::string> lost;
  for (const FaultRecord* fault : faults) {
    const std::vector<std::string> hit = nodes_hit(fault->hit);
    if (hit.empty()) return false;
    lost.insert(hit.begin(), hit.end());
  }
  return 2 * lost.size() < voting_nodes(run);
}

}  // namespace

// One member's damage shows at any other that compares.
std::optional<Grounds> follows_corruption(const OracleFinding& finding, const RunEvidence& run) {
  if (finding.kind == OracleFinding::Kind::incident &&
      !finding.is_incident({Incident::Kind::corruption}))
    return std::nullopt;
  auto faults = suspects_of(finding, run, has_corrupted);
  // A system may claim to survive it on one node after another, and then its clients see nothing.
  if (finding.is_of_history)
    std::erase_if(faults, [&](const FaultRecord* it) {
      return !has_harmed_by(finding.time(), *it, run) || leaves_majority({it}, run);
    });
  if (faults.empty() ||
      (finding.kind == OracleFinding::Kind::outage && leaves_majority(faults, run)))
    return std::nullopt;
  std::vector<std::string> ids;
  std::set<std::string> nodes;
  for (const FaultRecord* fault : faults) {
    ids.push_back(fault->id);
    for (const std::string& node : nodes_hit(fault->hit)) nodes.insert(node);
  }
  return Grounds{names_listed(ids) + " had corrupted data" +
                 (nodes.empty() ? "" : " of " + names_listed({nodes.begin(), nodes.end()}))};
}

std::optional<Grounds> follows_unhealed_fault(const OracleFinding& finding,
                                              const RunEvidence& run) {
  if (!finding.lacks_service()) return std::nullopt;
  const auto faults = suspects_of(finding, run, [](const FaultRecord& fault, const OracleFinding&) {
    return is_unhealed(fault) && !effects_of(fault).changes_membership;
  });
  if (faults.empty()) return std::nullopt;
  return Grounds{faults.front()->id + " was not healed"};
}

std::optional<Grounds> follows_unfinished_change(const OracleFinding& finding,
                                                 const RunEvidence& run) {
  if (!finding.lacks_service()) return std::nullopt;
  std::vector<const FaultRecord*> faults = suspects_of(finding, run, has_left_members_open);
  if (faults.empty()) return std::nullopt;
  const FaultRecord& change = *faults.front();
  const std::string error =
      " (" + (change.error.empty() ? "it was not healed" : change.error) + ")";
  if (finding.kind != OracleFinding::Kind::outage)
    return Grounds{change.id + " may have left the members half changed" + error};
  NodeSet corrupted;
  for (const FaultRecord* fault : suspects_of(finding, run, has_corrupted)) {
    faults.push_back(fault);
    corrupted |= node_set(run, nodes_hit(fault->hit));
  }
  if ((leaves_majority(faults, run) && has_majority_in_every_membership(run, finding.from)) ||
      has_listed_majority(run, finding.from, finding.time(), corrupted))
    return std::nullopt;
  return Grounds{change.id + " may have left the cluster without a majority" + error};
}

// Timers that a server set while its clock was ahead fire that much later.
std::optional<Grounds> follows_skewed_timers(const OracleFinding& finding, const RunEvidence& run) {
  if (!finding.lacks_service()) return std::nullopt;
  const auto faults =
      suspects_of(finding, run, [](const FaultRecord& fault, const OracleFinding& it) {
        return fault.applied != never && effects_of(fault).bends_timers && may_concern(fault, it);
      });
  if (faults.empty()) return std::nullopt;
  return Grounds{faults.front()->id + " skewed the clocks that timers run on"};
}

// The requests in a user's file may be wrong, unless they have worked in this run or, as its flag
// `verified` says, in an earlier one of the same search.
std::optional<Grounds> has_unproven_requests(const OracleFinding& finding, const RunEvidence& run) {
  if (!run.is_toml_system || finding.subject.empty()) return std::nullopt;
  const auto change = std::ranges::find(run.faults, finding.subject, &FaultRecord::id);
  const auto has_worked = [&](const FaultRecord& other) {
    return other.fault == change->fault && other.kind == change->kind && other.verified_healed &&
           other.error.empty();
  };
  if (change == run.faults.end() || has_flag(*change, "verified") ||
      std::ranges::any_of(run.faults, has_worked))
    return std::nullopt;
  return Grounds{.why = "a membership change was never finished, and its requests may be wrong",
                 .code = "unfinished-membership-change"};
}

std::optional<Grounds> is_declined_gray_outage(const OracleFinding& finding,
                                               const RunEvidence& run) {
  if (finding.anomaly != gray_outage_anomaly || roster_of(run).gray_failures != Stance::declined)
    return std::nullopt;
  return Grounds{};
}

std::optional<Grounds> is_unclaimed_gray_outage(const OracleFinding& finding,
                                                const RunEvidence& run) {
  if (finding.anomaly != gray_outage_anomaly || roster_of(run).gray_failures != Stance::unstated)
    return std::nullopt;
  return Grounds{std::string("the system does not say whether it survives gray failures") +
                 (run.is_toml_system ? R"( (under [facts], write claims = ["gray-failures"] or )"
                                       R"(lacks = ["gray-failure-tolerance"]))"
                                     : "")};
}

}  // namespace clew
