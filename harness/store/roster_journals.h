#pragma once

#include <array>

#include "harness/io/json_fields.h"
#include "harness/records/roster.h"
#include "harness/store/journal.h"

namespace clew {

inline void fields(JsonFields& json, RosterRole& it) {
  json("name", it.name)("nodes", it.nodes)("quorum", it.quorum)("clients", it.has_clients);
  json.optional("sidecar", it.is_sidecar, it.is_sidecar);
}
inline void fields(JsonFields& json, Roster& it) {
  json("readers", it.readers)("writers", it.writers)("witnesses", it.witnesses);
  json("start_time", it.start_time)("one_leader", it.has_one_leader);
  json.optional("roles", it.roles, !it.roles.empty());
  json.optional("fails_over", it.fails_over, !it.fails_over);
  json.optional("leases_use_wall_clock", it.leases_use_wall_clock, it.leases_use_wall_clock);
  json.optional("groups_need_cluster", it.groups_need_cluster, it.groups_need_cluster);
  json.optional("equal_nodes", it.has_equal_nodes, it.has_equal_nodes);
  static constexpr std::array stances{"declined", "unstated", "claimed"};
  if (json.has("gray_failures")) json.code("gray_failures", it.gray_failures, stances);
}
inline const ProbeJournal<Roster> roster_journal("roster.jsonl");

inline void fields(JsonFields& json, VoterList& it) {
  json("time", it.time)("node", it.node)("voters", it.voters);
  json.optional("ids", it.ids, !it.ids.empty());
}
inline const ProbeJournal<VoterList> voter_journal("voters.jsonl");

inline void fields(JsonFields& json, SeenRestart& it) { json("time", it.time)("node", it.node); }
inline const ProbeJournal<SeenRestart> restart_journal("restarts.jsonl");

}  // namespace clew
