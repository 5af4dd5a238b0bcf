#include "nemesis/election.h"

#include <algorithm>
#include <thread>
#include <utility>

#include "harness/capabilities/leadership_transfer.h"
#include "harness/error.h"
#include "harness/roles.h"
#include "harness/util/polling.h"
#include "nemesis/members.h"
#include "nemesis/shapes.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

constexpr Nanos election_request_timeout = std::chrono::milliseconds(300);
constexpr Nanos election_poll = std::chrono::milliseconds(20);
constexpr Nanos head_start = std::chrono::milliseconds(30);
constexpr Nanos shortest_attempt = std::chrono::seconds(3);

Deadline request_deadline(Deadline deadline) {
  return std::min(deadline, Clock::now() + election_request_timeout);
}

// Empty if `node` knows no leader or does not respond.
std::string leader_named_by(const Arena& arena, const Node& node, Deadline deadline) {
  auto* primary = dynamic_cast<HasPrimary*>(&arena.system);
  if (primary == nullptr) return {};
  const auto claim =
      primary->leadership_of(arena.group, arena.cluster, node, request_deadline(deadline));
  return claim ? claim->leader : "";
}

// Only links between `hub` and the nodes other than `isolated` stay open.
Cut star_around(int nodes, int hub, int isolated) {
  Cut cut;
  for (int from = 1; from <= nodes; ++from)
    for (int to = 1; to <= nodes; ++to)
      if (from != to && (from == isolated || to == isolated || (from != hub && to != hub)))
        cut.links.emplace_back(from, to);
  return cut;
}

// Only links within a bare majority with `member` and without `isolated` stay open. Nodes that are
// no `voters` stay with it.
Cut majority_around(int nodes, const std::vector<Node>& voters, int member, int isolated) {
  std::vector<int> majority{member};
  std::size_t needed = voters.size() / 2;
  for (int id = 1; id <= nodes; ++id) {
    const bool votes = std::ranges::count(voters, id, &Node::id) > 0;
    if (id == member || id == isolated || (votes && needed == 0)) continue;
    majority.push_back(id);
    needed -= votes ? 1 : 0;
  }
  Cut cut = cut_off(nodes, majority);
  const Cut alone = cut_off(nodes, isolated);
  cut.links.insert(cut.links.end(), alone.links.begin(), alone.links.end());
  return cut;
}

std::string force_election(const Arena& arena, const Election& election, const Node& leader,
                           Deadline deadline) {
  const Node& node = election.node;
  if (leader_named_by(arena, node, deadline) != leader.name)
    return node.name + " does not follow " + leader.name;
  Network& network = need_network(arena, "cut");
  const auto nodes = static_cast<int>(store_nodes(arena.system, arena.cluster).size());
  const auto make = [&](const Cut& cut) {
    network.overlay(election.owner, holes(static_cast<int>(arena.cluster.nodes().size()), cut));
  };
  make(cut_off(nodes, {leader.id, node.id}));
  if (election.write) election.write(leader);
  std::this_thread::sleep_for(head_start);
  make(star_around(nodes, node.id, leader.id));
  // A node that was still behind cannot win. It needs the old leader again to catch up.
  const Deadline give_up =
      std::min(deadline, Clock::now() + std::max(shortest_attempt, left(deadline) / 2));
  std::string named;
  const auto await_new_leader = [&](Deadline until) {
    do {
      std::this_thread::sleep_for(std::min(left(until), routine(election_poll)));
      named = leader_named_by(arena, node, deadline);
    } while ((named.empty() || named == leader.name) && left(until) > Nanos{0});
    return !named.empty() && named != leader.name;
  };
  // ZooKeeper's voters must hear each other. In a bare majority the longest log still wins.
  if (!await_new_leader(give_up - left(give_up) / 2)) {
    make(majority_around(nodes, replicas_of(arena), node.id, leader.id));
    await_new_leader(give_up);
  }
  if (left(deadline) > Nanos{0}) election.end(arena);
  return named == node.name ? "" : node.name + " did not win the election";
}

}  // namespace

bool claims_to_lead(const Arena& arena, const Node& node, Deadline deadline) {
  return leader_named_by(arena, node, deadline) == node.name;
}

std::string transfer_leadership(const Arena& arena, const Node& leader, const Node& node,
                                Deadline deadline) {
  if (auto* direct = dynamic_cast<TransfersLeadership*>(&arena.system))
    return direct->transfer_leadership(arena.cluster, arena.group, leader, node, deadline);
  HasMembership& membership = membership_of(arena);
  const auto members = membership.members(arena.cluster, leader, deadline);
  if (!members) return leader.name + " does not list the members";
  const Member* member = member_on(*members, node.name);
  if (member == nullptr) return node.name + " is not a member";
  return membership.move_leader(arena.cluster, leader, *member, deadline);
}

std::string Election::hold(const Arena& arena, Deadline deadline) const {
  const bool transfers =
      may_transfer &&
      (dynamic_cast<TransfersLeadership*>(&arena.system) != nullptr ||
       (arena.group.empty() && why_no_change(arena.system, MemberChange::transfer).empty()));
  if (!transfers) need_network(arena, "cut");
  if (!transfers && store_nodes(arena.system, arena.cluster).size() < 3)
    return "without a leadership transfer it takes three nodes";
  std::string why;
  const Deadline began = Clock::now();
  bool has_requested = false;
  do {
    std::string latest;
    try {
      const Node leader = find_leader(arena, deadline);
      if (leader.id == node.id) return {};
      // A restarted etcd serves nobody for seconds if a transfer drops its first proposal.
      if (leader_named_by(arena, node, deadline).empty())
        throw HarnessError(node.name + " knows no leader");
      if (!std::exchange(has_requested, transfers) || may_retry)
        latest = transfers ? transfer_leadership(arena, leader, node, request_deadline(deadline))
                           : force_election(arena, *this, leader, deadline);
    } catch (const HarnessError& e) { latest = e.what(); }
    // A request that ran into the deadline would hide why the earlier ones failed.
    if (!latest.empty() && (why.empty() || left(deadline) > Nanos{0})) why = latest;
    std::this_thread::sleep_for(
        std::min(left(deadline), poll_pause(election_poll, Clock::now() - began)));
  } while (left(deadline) > Nanos{0});
  return why.empty() ? node.name + " did not take over in time" : why;
}

void Election::open_only_links_of_node(const Arena& arena) const {
  const auto nodes = static_cast<int>(store_nodes(arena.system, arena.cluster).size());
  need_network(arena, "cut")
      .overlay(owner, holes(static_cast<int>(arena.cluster.nodes().size()),
                            star_around(nodes, node.id, 0)));
}

void Election::end(const Arena& arena) const {
  if (Network* network = arena.cluster.network()) network->remove(owner);
}

std::string why_no_elections(const System& system) {
  if (dynamic_cast<const HasPrimary*>(&system) == nullptr) return "it has no leader";
  const std::vector<NodeRole> roles = system.facts().roles;
  if (!has_equal_nodes(roles)) return "it has roles, so not all nodes vote";
  return client_role(roles) == leading_role(roles) ? "" : "its clients reach only a proxy";
}

void await_status(const Arena& arena, const Node& node, Deadline deadline) {
  auto& primary = dynamic_cast<HasPrimary&>(arena.system);
  while (!primary.leadership_of(arena.group, arena.cluster, node, deadline)) {
    if (left(deadline) == Nanos{0}) throw HarnessError(node.name + " does not respond");
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
}

}  // namespace clew
