#include "nemesis/targets.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <thread>
#include <utility>

#include "harness/capabilities/groups.h"
#include "harness/error.h"
#include "harness/roles.h"
#include "harness/util/nearest.h"
#include "harness/util/polling.h"
#include "harness/util/text.h"
#include "nemesis/leader_claims.h"

namespace clew {
namespace {

constexpr auto ask_patience = std::chrono::milliseconds(250);   // A paused node never answers.
constexpr auto first_patience = std::chrono::milliseconds(40);  // A majority is enough.
constexpr auto ask_again_after = std::chrono::milliseconds(20);

using Claims = std::vector<std::optional<Leadership>>;  // By place of the node.

// "leader@etcd"
struct TargetWord {
  explicit TargetWord(const std::string& text) : word(text.substr(0, text.find('@'))) {
    if (word.size() < text.size()) role = text.substr(word.size() + 1);
  }
  std::string word, role{};
};

// The nodes of a role or a group, and how many of them must name its leader.
struct Electorate {
  std::vector<Node> nodes{};
  std::size_t quorum = 0;
  std::string group{};
};

// An empty `name` is the leading role. Only that one has groups.
Electorate electorate_of(const Arena& arena, const std::string& name) {
  const std::vector<NodeRole> roles = arena.system.facts().roles;
  const NodeRole* named = role_named(roles, name);
  const bool names_group = !name.empty() && named == nullptr;
  if (names_group && !has_groups(arena.system)) throw HarnessError("there is no role " + name);
  if (names_group && arena.groups != nullptr && !contains(arena.groups->names(), name))
    throw HarnessError("the system has reported no group " + name);
  const NodeRole* role = named != nullptr ? named : leading_role(roles);
  const std::span<const Node> nodes =
      role != nullptr ? nodes_of_role(roles, arena.cluster, role->name) : arena.cluster.nodes();
  Electorate voters{{nodes.begin(), nodes.end()},
                    role != nullptr ? role->quorum : nodes.size() / 2 + 1};
  if (role != leading_role(roles)) return voters;
  voters.group = names_group ? name : arena.group;
  if (arena.groups == nullptr) return voters;
  if (const auto replicas = arena.groups->replicas_of(voters.group); !replicas.empty()) {
    std::erase_if(voters.nodes, [&](const Node& it) { return !contains(replicas, it.name); });
    voters.quorum = replicas.size() / 2 + 1;
  }
  return voters;
}

Claims ask_all(const Arena& arena, HasPrimary& primary, const Electorate& asked, Deadline deadline,
               Nanos patience = ask_patience) {
  return leader_claims(arena.cluster, primary, asked.nodes, asked.group,
                       std::min(deadline, Clock::now() + patience));
}

struct Candidate {
  const Node* node = nullptr;
  std::int64_t term = -1;
  bool by_majority = false;
  std::size_t supporters = 0;
};

// Of the nodes that claim to lead, the one with the highest term. One that was just started may
// lead for seconds before it answers any client: for it a majority speaks.
Candidate best_candidate(const Arena& arena, const Electorate& voters, const Claims& claims) {
  const std::span<const Node> nodes = arena.cluster.nodes();
  std::map<std::pair<std::string, std::int64_t>, std::size_t> named;
  for (const auto& claim : claims)
    if (claim && !claim->leader.empty()) ++named[{claim->leader, claim->term}];
  Candidate best;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    std::optional<Leadership> claim = claims[i];
    if (!claim && arena.cluster.status(nodes[i]).life == Life::running)
      for (const auto& [reign, count] : named)
        if (count > voters.nodes.size() / 2) claim = {.leader = reign.first, .term = reign.second};
    if (!claim || claim->leader != nodes[i].name) continue;
    const std::size_t supporters = named[{claim->leader, claim->term}];
    // Without terms, only its followers tell the new leader from a deposed one.
    if (std::pair(claim->term, supporters) <= std::pair(best.term, best.supporters)) continue;
    best = {&nodes[i], claim->term, supporters >= voters.quorum, supporters};
  }
  return best;
}

// After several removals, the voters can be a minority of the nodes.
bool leads_its_members(const Arena& arena, const Candidate& candidate, Deadline deadline) {
  auto* membership = dynamic_cast<HasMembership*>(&arena.system);
  if (membership == nullptr || candidate.node == nullptr) return false;
  const auto members = membership->members(arena.cluster, *candidate.node,
                                           std::min(deadline, Clock::now() + ask_patience));
  if (!members || members->empty()) return false;
  return std::cmp_greater(candidate.supporters,
                          std::ranges::count(*members, false, &Member::learner) / 2);
}

// "n2", "n1+n3": those that fit. Throws HarnessError where none does.
std::vector<Node> named_nodes(const Arena& arena, const std::string& names,
                              const std::function<bool(Life)>& fit) {
  std::vector<Node> nodes;
  for (const std::string& name : split_by(names, "+")) {
    const std::size_t slash = std::min(name.find('/'), name.size());
    Node node = arena.cluster.node(name.substr(0, slash));
    node.service = name.substr(std::min(slash + 1, name.size()));
    if (fit(arena.cluster.status(node).life)) nodes.push_back(node);
  }
  if (nodes.empty()) throw HarnessError(names + " was down or stopped already");
  return nodes;
}

// "leader+follower", "one@etcd": several words of node_targets(), or one with a role.
bool has_words(const std::string& target) {
  const std::vector<std::string> parts = split_by(target, "+");
  const auto is_word = [](const std::string& part) {
    return contains(node_targets(), TargetWord(part).word) && !part.ends_with('@');
  };
  return !contains(node_targets(), target) && !parts.empty() &&
         std::ranges::all_of(parts, is_word) && TargetParts(target).to.empty();
}

// By one word. Where there is a choice, others than were picked already.
std::vector<Node> pick_others(const Arena& arena, const std::string& text, Rng& rng,
                              Deadline deadline, const std::function<bool(Life)>& fit,
                              const std::map<int, Node>& picked) {
  const auto [target, role] = TargetWord(text);
  const bool is_of_cluster = role.empty() && (target.empty() || target == "one" || target == "all");
  const std::span<const Node> store = store_nodes(arena.system, arena.cluster);
  std::vector<Node> nodes =
      is_of_cluster ? std::vector(store.begin(), store.end()) : electorate_of(arena, role).nodes;
  const std::size_t all = nodes.size();
  rng.shuffle(nodes);  // First of all: the draw does not depend on who is down.
  if (target == "leader") return named_nodes(arena, find_leader(arena, role, deadline).name, fit);
  std::size_t count = 1;  // one, follower
  if (target == "minority") {
    count = std::max<std::size_t>((all - 1) / 2, 1);
  } else if (target == "majority") {
    count = all / 2 + 1;
  } else if (target == "all") {
    count = all;
  } else if (target == "follower") {
    const Node leader = find_leader(arena, role, deadline);
    std::erase_if(nodes, [&](const Node& node) { return node.id == leader.id; });
  } else if (target != "one" && !target.empty()) {
    return named_nodes(arena, target, fit);
  }
  std::erase_if(nodes, [&](const Node& node) { return !fit(arena.cluster.status(node).life); });
  if (nodes.empty()) throw HarnessError("every node it could hit was down or stopped already");
  std::stable_partition(nodes.begin(), nodes.end(),
                        [&](const Node& node) { return !picked.contains(node.id); });
  nodes.resize(std::min(count, nodes.size()));
  std::sort(nodes.begin(), nodes.end(), [](const Node& a, const Node& b) { return a.id < b.id; });
  return nodes;
}

std::vector<Node> each_of(const Arena& arena, const std::string& target, Rng& rng,
                          Deadline deadline, const std::function<bool(Life)>& fit) {
  std::map<int, Node> picked;
  for (const std::string& word : split_by(target, "+"))
    for (const Node& node : pick_others(arena, word, rng, deadline, fit, picked))
      picked[node.id] = node;
  std::vector<Node> nodes;
  for (const auto& [id, node] : picked) nodes.push_back(node);
  return nodes;
}

std::vector<int> ids_of(std::span<const Node> nodes) {
  std::vector<int> ids;
  for (const Node& node : nodes) ids.push_back(node.id);
  return ids;
}

// One end of a link target; "others" are the nodes that are not the other end. Both
// draws start from the same numbers, so that "one" is the same node wherever it stands.
std::vector<int> end_of(const Arena& arena, const std::string& end, const std::string& other,
                        Rng rng, Deadline deadline) {
  if (end == "clients") return {0};
  if (end != "others") return ids_of(pick_nodes(arena, end, rng, deadline));
  std::vector<int> ids = ids_of(store_nodes(arena.system, arena.cluster));
  if (other == "clients") return ids;
  for (const Node& node : pick_nodes(arena, other, rng, deadline)) std::erase(ids, node.id);
  return ids;
}

void connect(DirectedLinks& links, const std::vector<int>& from, const std::vector<int>& to) {
  for (const int a : from)
    for (const int b : to)
      if (a != b) links.emplace_back(a, b);
}

}  // namespace

Node find_leader(const Arena& arena, Deadline deadline) { return find_leader(arena, "", deadline); }

Node find_leader(const Arena& arena, const std::string& role, Deadline deadline) {
  auto* primary = dynamic_cast<HasPrimary*>(&arena.system);
  if (primary == nullptr) throw HarnessError("this system has no leader to aim at");
  const Electorate voters = electorate_of(arena, role);
  const Claims quick =
      ask_all(arena, *primary, voters, std::min(deadline, Clock::now() + first_patience));
  Candidate best = best_candidate(arena, voters, quick);
  // A leader that was too slow to confirm it may have been paused or deposed.
  if (best.by_majority && quick[static_cast<std::size_t>(best.node - arena.cluster.nodes().data())])
    return *best.node;
  best = {};
  const Deadline began = Clock::now(), majority_by = began + 2 * ask_patience;
  Nanos patience = ask_patience;
  do {
    // The last question may come too late for an answer: what was heard before still holds.
    const Deadline asked = Clock::now();
    const Claims claims = ask_all(arena, *primary, voters, deadline, patience);
    const Candidate heard = best_candidate(arena, voters, claims);
    // The system may just be slow.
    if (Clock::now() - asked >= patience &&
        std::ranges::none_of(claims, [](const auto& it) { return it.has_value(); }))
      patience *= 2;
    if (heard.by_majority) return *heard.node;
    if (Clock::now() > majority_by && leads_its_members(arena, heard, deadline)) return *heard.node;
    if (heard.node != nullptr) best = heard;
    std::this_thread::sleep_for(
        std::min<Nanos>(left(deadline), poll_pause(ask_again_after, Clock::now() - began)));
  } while (left(deadline) > Nanos{0});
  if (best.node == nullptr) throw HarnessError("no leader was known");
  return *best.node;
}

std::vector<Node> replicas_of(const Arena& arena) { return electorate_of(arena, "").nodes; }

std::vector<std::string> roles_in_target(const std::string& target) {
  const TargetParts parts(target);
  std::vector<std::string> roles;
  for (const std::vector<std::string>& end : {parts.from, parts.to})
    for (const std::string& part : end)
      if (const TargetWord it(part); !it.role.empty() && !parse_hit_target(target))
        roles.push_back(it.role);
  return roles;
}

std::string group_in_target(const std::string& target, const System& system) {
  for (const std::string& name : roles_in_target(target))
    if (role_named(system.facts().roles, name) == nullptr) return name;
  return {};
}

std::string why_no_role(const std::string& target, const System& system) {
  const TargetParts parts(target);
  for (const std::string& name : roles_in_target(target)) {
    const std::vector<NodeRole> roles = system.facts().roles;
    std::vector<std::string> known(roles.size());
    std::ranges::transform(roles, known.begin(), &NodeRole::name);
    const NodeRole* role = role_named(roles, name);
    if (role == nullptr && has_groups(system)) {
      // Others are known only once the cluster runs.
      const auto groups = dynamic_cast<const HasPrimary&>(system).group_names();
      if (!groups || groups->empty() || contains(*groups, name)) continue;
      known.insert(known.end(), groups->begin(), groups->end());
      return unknown_name("group", name, known);
    }
    if (role == nullptr)
      return roles.empty() ? "its nodes are all alike, so leave out @" + name
                           : unknown_name("role", name, known);
    if (!role->has_leader && (parts.has("leader@" + name) || parts.has("follower@" + name)))
      return "the role " + name + " has no leader";
  }
  return {};
}

std::vector<Node> with_clients(const Arena& arena, std::vector<Node> nodes) {
  const std::span<const Node> served = client_nodes(arena.system, arena.cluster);
  std::erase_if(nodes,
                [&](const Node& it) { return std::ranges::count(served, it.id, &Node::id) == 0; });
  if (nodes.empty()) nodes.assign(served.begin(), served.end());
  return nodes;
}

std::vector<std::string> node_targets() {
  return {"one", "minority", "majority", "all", "leader", "follower"};
}

std::vector<Node> pick_nodes(const Arena& arena, const std::string& target, Rng& rng,
                             Deadline deadline, const std::function<bool(Life)>& fit) {
  return has_words(target) ? each_of(arena, target, rng, deadline, fit)
                           : pick_others(arena, target, rng, deadline, fit, {});
}

Node pick_one_node(const Arena& arena, const std::string& target, Rng& rng, Deadline deadline) {
  std::vector<Node> nodes =
      pick_nodes(arena, target, rng, deadline, [](Life life) { return life == Life::running; });
  if (nodes.size() == 1) return nodes.front();
  const int leader = find_leader(arena, deadline).id;
  const Node any = nodes.front();
  std::erase_if(nodes, [&](const Node& node) { return node.id == leader; });
  return nodes.empty() ? any : rng.pick(nodes);
}

std::vector<Node> pick_serving_nodes(const Arena& arena, const std::string& target, Rng& rng,
                                     Deadline deadline) {
  std::vector<Node> picked =
      pick_nodes(arena, target, rng, deadline, [](Life life) { return life == Life::running; });
  auto* primary = dynamic_cast<HasPrimary*>(&arena.system);
  if (target != "one" || primary == nullptr) return with_clients(arena, picked);
  const Claims claims = ask_all(arena, *primary, electorate_of(arena, ""), deadline);
  std::vector<Node> serving;
  for (std::size_t i = 0; i < claims.size(); ++i) {
    if (!claims[i] || claims[i]->leader.empty()) continue;
    serving.push_back(arena.cluster.nodes()[i]);
    if (serving.back().id == picked.front().id) return picked;
  }
  return serving.empty() ? with_clients(arena, picked)
                         : std::vector{serving[rng.below(serving.size())]};
}

std::vector<std::string> client_targets() { return {"half", "one", "all"}; }

std::vector<int> pick_clients(const Arena& arena, const std::string& target, Rng& rng,
                              Deadline deadline) {
  if (arena.asker == nullptr) throw HarnessError("there are no clients");
  std::vector<int> clients;
  for (int i = 0; i < arena.asker->clients(); ++i) clients.push_back(i);
  rng.shuffle(clients);
  if (target == "one") {
    clients.resize(1);
  } else if (target == "half") {
    clients.resize((clients.size() + 1) / 2);
  } else if (target != "all" && !target.empty()) {
    std::vector<std::string> nodes;
    for (const Node& node : with_clients(arena, pick_nodes(arena, target, rng, deadline)))
      nodes.push_back(node.name);
    std::erase_if(clients, [&](int each) { return !contains(nodes, arena.asker->node_of(each)); });
    if (clients.empty()) throw HarnessError("no client is at " + target);
  }
  return clients;
}

Value hit_clients(const std::vector<int>& clients) {
  return Value::object({{"clients", Value::List(clients.begin(), clients.end())}});
}

Network& need_network(const Arena& arena, const char* shaped) {
  if (Network* network = arena.cluster.network()) return *network;
  throw EnvironmentError(std::string("this cluster's links cannot be ") + shaped);
}

TargetParts::TargetParts(const std::string& text) : is_two_way(text.find("<->") != text.npos) {
  const std::string_view arrow = is_two_way ? "<->" : "->";
  const std::size_t at = text.find(arrow);
  from = split_by(text.substr(0, at), "+");
  if (at != text.npos) to = split_by(text.substr(at + arrow.size()), "+");
}

std::string TargetParts::text() const {
  return join(from, "+") + (to.empty() ? "" : (is_two_way ? "<->" : "->") + join(to, "+"));
}

bool TargetParts::has(std::string_view word) const {
  const auto is_it = [&](const std::string& it) {
    return it == word || TargetWord(it).word == word;
  };
  return std::ranges::any_of(from, is_it) || std::ranges::any_of(to, is_it);
}

std::optional<HitTarget> parse_hit_target(const std::string& text) {
  for (const std::string_view prefix : {"hit:", "not-hit:"})
    if (text.starts_with(prefix))
      return HitTarget{.id = text.substr(prefix.size()), .others = prefix == "not-hit:"};
  return std::nullopt;
}

bool is_target(const std::vector<std::string>& targets, const std::string& word,
               std::span<const std::string> nodes) {
  if (contains(targets, word)) return true;
  if (word == "leader" && targets == client_targets()) return true;  // Only on request.
  if (contains(targets, "links") && is_link_target(word, nodes)) return true;
  return contains(targets, "one") && (are_nodes(word, nodes) || has_words(word));
}

bool are_nodes(const std::string& names, std::span<const std::string> nodes) {
  for (const std::string& place : split_by(names, "+")) {
    const std::string name = place.substr(0, place.find('/'));  // "n1/sentinel": one service there.
    if (place.ends_with('/')) return false;
    const bool plausible = name.size() > 1 && name[0] == 'n' &&
                           name.find_first_not_of("0123456789", 1) == std::string::npos;
    const bool known = std::find(nodes.begin(), nodes.end(), name) != nodes.end();
    if (nodes.empty() ? !plausible : !known) return false;
  }
  return true;
}

std::vector<std::string> link_targets() {
  std::vector<std::string> targets = node_targets();
  targets.emplace_back("links");
  return targets;
}

bool is_link_target(const std::string& text, std::span<const std::string> nodes) {
  const TargetParts ends(text);
  if (ends.to.empty()) return false;
  for (const std::string& end : {join(ends.from, "+"), join(ends.to, "+")})
    if (end != "others" && end != "clients" && !are_nodes(end, nodes) && !has_words(end) &&
        !contains(node_targets(), end))
      return false;
  const std::string from = join(ends.from, "+");
  return !(ends.from == ends.to && (from == "others" || from == "clients"));
}

PickedLinks pick_links(const Arena& arena, const std::string& target, Rng& rng, Deadline deadline) {
  const std::vector<int> all = ids_of(store_nodes(arena.system, arena.cluster));
  PickedLinks picked;
  DirectedLinks& links = picked.links;
  if (target == "links") {
    connect(links, all, all);
    rng.shuffle(links);
    const auto most = static_cast<std::int64_t>(std::max<std::size_t>(links.size() / 2, 1));
    links.resize(std::min(links.size(), static_cast<std::size_t>(rng.between(1, most))));
  } else if (const TargetParts ends(target); !ends.to.empty()) {
    picked.nodes = end_of(arena, join(ends.from, "+"), join(ends.to, "+"), rng, deadline);
    const std::vector<int> to =
        end_of(arena, join(ends.to, "+"), join(ends.from, "+"), rng, deadline);
    connect(links, picked.nodes, to);
    if (ends.is_two_way) connect(links, to, picked.nodes);
  } else {
    picked.nodes = ids_of(pick_nodes(arena, target, rng, deadline));
    connect(links, picked.nodes, all);
    connect(links, all, picked.nodes);
  }
  std::sort(links.begin(), links.end());
  links.erase(std::unique(links.begin(), links.end()), links.end());
  if (links.empty()) throw HarnessError("there is no link '" + target + "'");
  return picked;
}

Value hit_links(const Arena& arena, const PickedLinks& picked) {
  const auto name = [&](int id) {
    return id == 0 ? std::string("clients")
                   : arena.cluster.nodes()[static_cast<std::size_t>(id - 1)].name;
  };
  Value::List nodes, links;
  for (const int id : picked.nodes)
    if (id != 0) nodes.emplace_back(name(id));
  for (const auto& [from, to] : picked.links) links.emplace_back(name(from) + "->" + name(to));
  return Value::object({{"nodes", std::move(nodes)}, {"links", std::move(links)}});
}

Value hit_nodes(const std::vector<Node>& nodes) {
  std::set<std::pair<int, std::string>> places;
  for (const Node& node : nodes) places.emplace(node.id, node.text());
  Value::List list;
  for (const auto& [id, place] : places) list.emplace_back(place);
  return Value::object({{"nodes", std::move(list)}});
}

}  // namespace clew
