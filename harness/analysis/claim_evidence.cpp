#include "harness/analysis/claim_evidence.h"

#include <algorithm>

#include "checkers/oracles/claims.h"
#include "harness/fault_state/round_step.h"
#include "harness/util/nearest.h"
#include "harness/verbs.h"
#include "nemesis/networks.h"
#include "reports/results/results.h"

namespace clew {
namespace {

namespace of = evidence_name;

// A partial network with a connected majority stays until a write succeeds or the load ends.
void count_network(ClaimEvidence& evidence, const Results& results, const FaultRecord& fault) {
  const Value* number = fault.hit.find("network");
  const std::size_t nodes = results.nodes.size();
  const bool in_scenario = !round_of(fault).empty();
  if (number == nullptr || !number->is_int() || in_scenario || nodes < fewest_networked ||
      nodes > most_networked || fault.healing >= results.time_limit)
    return;
  const auto& all = partial_networks(nodes);
  const auto index = static_cast<std::size_t>(number->as_int() - 1);
  if (index < all.size() && all[index].has_majority) evidence.networks.emplace(nodes, index);
}

void count_fault(ClaimEvidence& evidence, const Results& results, const FaultRecord& fault,
                 const FaultImpact& impact) {
  const FaultEffects effects = effects_of(fault);
  if (!fault.verified || effects.clients_only || effects.observes_only) return;
  const auto count_if = [&](bool holds, const char* name) {
    if (holds) ++evidence.counts[name];
  };
  const std::size_t nodes = results.nodes.size(), hit = nodes_hit(fault.hit).size();
  count_if(effects.stops_nodes && hit > 0 && 2 * hit < nodes, of::minority_failures);
  count_if(effects.only_cuts_links || effects.partial_network, of::partitions);
  count_if(is_crash(effects), of::crashes);
  count_if(is_crash(effects) && fault.verified_healed, of::restarts);
  count_if(effects.loses_unsynced_writes && 2 * hit > nodes, of::blackouts);
  // A `shrink` that was refused has changed nothing.
  count_if(effects.changes_membership && fault.verified_healed && fault.kind != "shrink",
           of::member_changes);
  count_if(effects.upgrades && fault.verified_healed, of::upgraded_servers);
  count_if(impact.progress_after != never || impact.recovered_after != never, of::outlasted);
  if (effects.partial_network && impact.progress_after != never)
    count_network(evidence, results, fault);
}

void count_operations(ClaimEvidence& evidence, const Results& results) {
  auto& count = evidence.counts;
  count[of::successes] = results.ops.ok;
  count[of::keys_read] = results.final_reads.keys - results.final_reads.unread;
  if (evidence[of::minority_failures] + evidence[of::partitions] > 0)
    count[of::operations] = results.ops.ok;
  if (evidence[of::blackouts] == 0) return;
  count[of::final_reads] = evidence[of::keys_read];
  for (const auto& [f, tally] : results.by_function)
    if (changes(results.verbs, f)) count[of::writes] += tally.ok;
}

void count_checks(ClaimEvidence& evidence, const Results& results) {
  auto& count = evidence.counts;
  if (has_verdict_of(results, "leaders") ||
      (has_verdict_of(results, "raft-logs") &&
       std::ranges::any_of(results.groups, &GroupSummary::logged_elections))) {
    count[of::known_terms] = 1;
    count[of::elections] = static_cast<std::uint64_t>(results.leader_changes);
  }
  if (has_verdict_of(results, "members") || has_verdict_of(results, "replicas")) {
    const Coverage& coverage = results.coverage;
    const auto seen = std::ranges::find(coverage.situations, "replica-examined", &Reached::name);
    const auto is_replica = [](const Untested& gap) { return gap.what.starts_with("the data on"); };
    count[of::examinations] = seen == coverage.situations.end() ? 0 : seen->count;
    count[of::examined_runs] = std::ranges::any_of(coverage.untested, is_replica) ? 0 : 1;
  }
  if (has_verdict_of(results, "server-health")) {
    count[of::healthy_runs] = 1;
    count[of::healthy_nodes] = results.nodes.size();
  }
}

bool has_upgraded_all(const Results& results, int upgrades_per_node) {
  const auto upgrades =
      static_cast<std::size_t>(std::ranges::count_if(results.faults, [](const FaultRecord& it) {
        return it.verified && effects_of(it).upgrades;
      }));
  return upgrades > 0 &&
         upgrades >= results.nodes.size() * static_cast<std::size_t>(upgrades_per_node);
}

}  // namespace

ClaimEvidence evidence_of(const Results& results, int upgrades_per_node) {
  ClaimEvidence evidence;
  std::map<std::string, FaultImpact> impacts;
  for (const FaultImpact& it : results.recovery.faults) impacts.emplace(it.id, it);
  for (const FaultRecord& fault : results.faults)
    count_fault(evidence, results, fault, impacts[fault.id]);
  count_operations(evidence, results);
  count_checks(evidence, results);
  if (has_upgraded_all(results, upgrades_per_node)) evidence.counts[of::rolling_upgrades] = 1;
  // Only an experiment holds such a fault for long enough to refute the claim.
  if (results.coverage.exam)
    for (const ExperimentResult& it : results.coverage.exam->experiments)
      if (contains(it.claims, claim_name::gray_failures))
        evidence.counts[of::gray_failures] += it.met_cases;
  return evidence;
}

bool is_crash(const FaultEffects& effects) {
  return effects.stops_nodes && !effects.freezes && !effects.graceful &&
         !effects.changes_membership;
}

bool has_verdict_of(const Results& results, std::string_view checker) {
  return std::ranges::count(results.verdicts, checker, &Verdict::checker) > 0;
}

}  // namespace clew
