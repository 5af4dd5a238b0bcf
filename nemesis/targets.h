#pragma once

#include <functional>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "harness/nemesis.h"

namespace clew {

// The node that leads now, asked of the nodes themselves, all at once. It must
// say so itself, or run and not answer, and a majority must name it in the same term. Asks again
// until the deadline; where there is no majority by then (too many are cut off), the node that
// claims the highest term for itself. Throws HarnessError if there is none either, or the system
// has no leaders. Of several groups it is the leader of Arena::group, among that group's replicas.
Node find_leader(const Arena& arena, Deadline deadline);
// The same among the nodes of one role, whose quorum is enough. `role` may also name a group.
Node find_leader(const Arena& arena, const std::string& role, Deadline deadline);

// The nodes among which find_leader() looks.
std::vector<Node> replicas_of(const Arena& arena);

// The roles and groups that a target names, as "leader@etcd" does.
std::vector<std::string> roles_in_target(const std::string& target);
std::string group_in_target(const std::string& target, const System& system);  // The first, or "".
// "" if the system has them, and a leader where the target needs one.
std::string why_no_role(const std::string& target, const System& system);

// What may follow the colon where a fault hits nodes.
std::vector<std::string> node_targets();

// Picks by "one" (or ""), "minority", "majority", "all", "leader", "follower" or
// names as "n1+n3", or "n1/sentinel" for one service of a node, or several of those words as
// "leader+follower", of the nodes for which `fit` holds:
// what is down already cannot be killed. So it may be fewer than asked for, never none: throws
// HarnessError where no such node is left. A word may have a role, as "one@etcd". Without one,
// "one" and "all" are of the whole cluster, and the other words of the leading role, or of the
// replicas of Arena::group.
std::vector<Node> pick_nodes(
    const Arena& arena, const std::string& target, Rng& rng, Deadline deadline,
    const std::function<bool(Life)>& fit = [](Life) { return true; });

// Those of `nodes` that have clients; if none has, all that do.
std::vector<Node> with_clients(const Arena& arena, std::vector<Node> nodes);

// One running node of the target; of several, one that does not lead.
Node pick_one_node(const Arena& arena, const std::string& target, Rng& rng, Deadline deadline);

// Running nodes, to send them requests. "one" prefers a node that responds and knows a leader: a
// server that was just restarted may serve nobody for seconds.
std::vector<Node> pick_serving_nodes(const Arena& arena, const std::string& target, Rng& rng,
                                     Deadline deadline);

// "hit:ID" and "not-hit:ID": the nodes that fault ID hit, or the others.
struct HitTarget {
  std::string id{};
  bool others = false;
};
std::optional<HitTarget> parse_hit_target(const std::string& text);

// Any other target: "leader+n2", or of links "leader+n2->others" and "n1<->n2".
struct TargetParts {
  explicit TargetParts(const std::string& text);
  std::string text() const;
  bool has(std::string_view word) const;

  std::vector<std::string> from{}, to{};  // `to` is empty unless it aims at links.
  bool is_two_way = false;
};

// Whether `word` is one of a fault's targets(), or nodes or links where it takes such.
bool is_target(const std::vector<std::string>& targets, const std::string& word,
               std::span<const std::string> nodes);

// What faults of clients take: these words, or nodes, for the clients there.
std::vector<std::string> client_targets();
// Throws HarnessError where there are none.
std::vector<int> pick_clients(const Arena& arena, const std::string& target, Rng& rng,
                              Deadline deadline);
Value hit_clients(const std::vector<int>& clients);  // {"clients":[0,5]}

// Throws EnvironmentError where this cluster's links cannot be `shaped` ("cut", "held").
Network& need_network(const Arena& arena, const char* shaped);

using DirectedLinks = std::vector<std::pair<int, int>>;  // (from, to), by node id.

// What may follow the colon where a fault hits links: node_targets() for all links between
// such nodes and the others, "links" for random ones, each in one direction, and, in
// schedules, "A->B" or "A<->B" where A and B are node targets, "others" or "clients".
std::vector<std::string> link_targets();
// Whether it is such an "A->B".
bool is_link_target(const std::string& text, std::span<const std::string> nodes);

struct PickedLinks {
  DirectedLinks links{};
  std::vector<int> nodes{};  // Whose they are: those picked, or A of "A->B".
};
// Picks links freshly, never none. Throws HarnessError where there are none to pick.
PickedLinks pick_links(const Arena& arena, const std::string& target, Rng& rng, Deadline deadline);
// {"nodes":["n1"],"links":["n1->n2","n2->n1"]}
Value hit_links(const Arena& arena, const PickedLinks& picked);

// Whether it is a node's name, or several as "n1+n3". No `nodes`: n1, n2 ... are taken on trust.
bool are_nodes(const std::string& names, std::span<const std::string> nodes);

// {"nodes":["n1","n2/sentinel"]}
Value hit_nodes(const std::vector<Node>& nodes);

}  // namespace clew
