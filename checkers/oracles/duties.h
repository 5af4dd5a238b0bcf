#pragma once

#include <bitset>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "checkers/oracles/oracle.h"
#include "harness/records/roster.h"

namespace clew {

using NodeSet = std::bitset<256>;  // By the places in RunEvidence::nodes.

NodeSet node_set(const RunEvidence& run, const std::vector<std::string>& names);
std::vector<std::string> names_in(const RunEvidence& run, const NodeSet& set);

// Voters of which a majority is needed. A duty may need several.
struct Quorum {
  NodeSet voters{};
  std::size_t size = 0;  // With those that are on no node.
};

// Who must serve in a time in which no fault begins or ends.
struct Duty {
  Nanos from{}, to{};
  // They run unimpaired, all reach each other and have every quorum, so writes must succeed. Empty
  // if there are no such nodes, or if that is not known.
  NodeSet majority{};
  NodeSet nodes{};  // Each must serve its own clients, provided that the cluster takes writes.

  std::vector<const FaultRecord*> faults{};  // Those in force that disturb servers or links.
  const FaultRecord* network = nullptr;      // A partial network, if nothing else disturbs it.
  const FaultRecord* write_pause = nullptr;

  // What `majority` is derived from. `candidates` is empty if the effect of a fault is not known.
  NodeSet candidates{};
  std::vector<NodeSet> cut{};     // Whom each node does not reach.
  std::vector<Quorum> quorums{};  // The first counts every node as a voter, unless `is_by_lists`.
  NodeSet changed{};              // Only a membership change keeps them from being candidates.
  bool is_by_lists = false;       // Only the member lists show that there is a majority.
};

// Under a gray failure, only a system that claims to survive it has a majority.
enum class Demand : std::uint8_t { usual, despite_gray_failures };

// The duties from `from` to `to`, in order. They follow from the faults, the servers' exits and the
// voters that the system listed in that time. A fault that is not healed yet stays in force.
std::vector<Duty> duties_between(const RunEvidence& run, Nanos from, Nanos to,
                                 Demand demand = Demand::usual);

// Makes them the duties of one group: a majority of its replicas must serve it. Where those are not
// known, as for an empty `group`, only the loss of a single node is sure to leave it one.
void narrow_to_group(std::span<Duty> duties, const RunEvidence& run, const std::string& group);

// Where groups lie on some nodes only, a majority of all nodes may have no group that can serve.
// Then the cluster as a whole owes nothing.
void allow_for_groups(std::span<Duty> duties, const RunEvidence& run);

// Whether a majority runs and is connected at `time`, however each membership change that failed
// has ended. A node that such a change hit may be a voter that does not run, or no member.
bool has_majority_in_every_membership(const RunEvidence& run, Nanos time);

// Whether the member lists show such a majority for all of that time, without the nodes in `lost`.
bool has_listed_majority(const RunEvidence& run, Nanos from, Nanos to, const NodeSet& lost);

// The first of `duties`, prolonged for as long as the same nodes stay a majority.
Duty longest_majority(std::span<const Duty> duties);

// Older runs recorded none, and get the defaults.
const Roster& roster_of(const RunEvidence& run);

std::vector<std::string> store_node_names(const RunEvidence& run);  // Without sidecars.

// The size of a cluster of equal nodes that can spare no more of them than each role of this one.
std::size_t voting_nodes(const RunEvidence& run);

// How long a duty that begins at `from` may go unmet. That is `usual`, or more after a restart of a
// system that is slow to start. An empty `node` stands for any.
Nanos limit_of_duty(const RunEvidence& run, Nanos usual, Nanos from, const std::string& node);

}  // namespace clew
