#include "reports/results/claim_definitions.h"

#include <algorithm>

#include "checkers/oracles/claims.h"

namespace clew {

// Sealed dossiers quote these words and numbers, so a change of them needs a new dossier_edition.
const std::vector<ClaimDefinition>& claim_definitions() {
  namespace of = evidence_name;
  static const std::vector<ClaimDefinition> all{
      {.name = claim_name::linearizability,
       .statement = "Operations are linearizable under partitions and failures of a minority.",
       .evidence = {{of::successes, "successful operations checked", 0, "no operation succeeded"},
                    {of::operations, "successful operations checked in runs with such faults",
                     1000},
                    {of::minority_failures, "crashes or pauses of a minority", 3},
                    {of::partitions, "partitions", 3}},
       .controls = {control_name::replayed_read}},
      {.name = claim_name::durability,
       .statement = "Acknowledged writes survive crashes and power loss.",
       .evidence = {{of::crashes, "crashes and power losses", 3, "no fault crashed a server"},
                    {of::keys_read, "keys read back after a crash", 0,
                     "the workload has no final reads"},
                    {of::blackouts, "power losses of a majority at once", 2},
                    {of::writes, "acknowledged writes in runs with such a power loss", 300},
                    {of::final_reads, "keys read back at the end of those runs", 20}},
       .controls = {control_name::lying_fsync}},
      {.name = claim_name::progress,
       .statement = "Writes succeed with any connected majority, so with up to (n−1)/2 nodes down.",
       .evidence = {{of::outlasted, "faults in or after which a write succeeded", 0,
                     "no fault disturbed the cluster"},
                    {of::networks,
                     "different partial networks with a majority in which writes succeeded", 3}}},
      {.name = claim_name::one_leader,
       .statement = "There is at most one leader in each term.",
       .evidence = {{of::known_terms, "runs whose terms were checked", 0,
                     "clew knows no terms of this system"},
                    {of::elections, "leader changes in runs whose terms were checked", 3,
                     "the leader never changed"}},
       .key = "[leader]"},
      {.name = claim_name::convergence,
       .statement = "Replicas that are up to date hold the same data.",
       .evidence = {{of::examinations, "examinations of a replica's data", 10,
                     "no replica was examined"},
                    {of::examined_runs, "runs in which every replica was examined", 1}}},
      {.name = claim_name::membership,
       .statement = "The system stays consistent while members are removed and added.",
       .evidence = {{of::member_changes, "members removed and added again under load", 2,
                     "no fault changed the members"}},
       .controls = {control_name::replayed_read},
       .key = "[members]"},
      {.name = claim_name::upgrades,
       .statement = "The system stays consistent and available in a rolling upgrade.",
       .evidence = {{of::upgraded_servers, "servers upgraded", 0, "no fault upgraded a server"},
                    {of::rolling_upgrades, "runs in which every node reached the last version", 1}},
       .controls = {control_name::replayed_read}},
      {.name = claim_name::health,
       .statement = "No server reports corruption, a panic or a failed assertion.",
       .evidence = {{of::healthy_nodes, "nodes whose logs and exits were checked", 0,
                     "no server's log was checked"},
                    {of::healthy_runs, "runs whose server logs were checked", 1}},
       .key = "broken"},
      {.name = claim_name::recovery,
       .statement = "A server starts again after a crash.",
       .evidence = {{of::crashes, "crashes and power losses", 3},
                    {of::restarts, "crashes after which the servers started", 0,
                     "no fault crashed a server"}}},
      {.name = claim_name::gray_failures,
       .statement = "Writes go on while the leader's disk hangs or its old connections are silent.",
       .evidence = {{of::gray_failures, "hangs of a disk or of connections", 2,
                     "no disk and no connection hung"}}}};
  return all;
}

const ClaimDefinition* claim_definition(std::string_view name) {
  const std::vector<ClaimDefinition>& all = claim_definitions();
  const auto found = std::ranges::find(all, name, &ClaimDefinition::name);
  return found == all.end() ? nullptr : &*found;
}

}  // namespace clew
