#include "harness/systems/described/led_system.h"

#include <algorithm>
#include <cctype>
#include <functional>

#include "harness/roles.h"
#include "harness/systems/described/node_named.h"

namespace clew {

std::string LedSystem::node_called(const Value& id, const Cluster& cluster) {
  const std::string text = plain_text(id);
  {
    const std::lock_guard lock(mutex_);
    if (const auto known = names_.find(text); known != names_.end()) return known->second;
  }
  if (std::string named = node_named(id, cluster, what().has_fresh_ids); !named.empty())
    return named;
  std::vector<std::string> hosts;
  for (const Node& node : cluster.nodes())
    if (std::ranges::any_of(host_names(cluster, node), std::bind_front(has_name, text)))
      hosts.push_back(node.name);
  return hosts.size() == 1 ? hosts.front() : "";
}

// Null for a node whose role has no leader.
const LeaderQuestion* LedSystem::question_for(const Node& node) const {
  const NodeRole* role = role_of(what().facts.roles, node.id);
  if (role == leading_role(what().facts.roles)) return &*what().leader;
  return role != nullptr && role->has_leader ? &what().role_leaders.at(role->name) : nullptr;
}

std::optional<Leadership> LedSystem::leadership(Cluster& cluster, const Node& node,
                                                Deadline deadline) {
  if (question_for(node) == nullptr) return std::nullopt;
  if (has_groups() && question_for(node) == &*what().leader) {
    const std::vector<std::string> any{what().groups->any()};
    const auto found =
        groups(cluster, node, what().groups->lists_all() ? GroupNames() : any, deadline);
    if (!found) return std::nullopt;
    return found->empty() ? Leadership{} : found->front().leadership;
  }
  const std::optional<StoreAnswer> status =
      ask_status(requests_to(cluster, node), question_for(node)->request, {}, deadline);
  return status ? leadership_in(*status, cluster, node) : std::nullopt;
}

// Only the clients' port is known to serve several connections at once.
std::optional<StoreAnswer> LedSystem::ask_status(const NodeRequests& requests,
                                                 const RequestTemplate& request,
                                                 const Variables& own, Deadline deadline) {
  if (request.port != 0) return requests.ask(request, own, deadline).answer;
  return status_connections_.ask(
      requests.cluster, requests.node,
      [&] {
        return std::make_unique<DescribedConnection>(what(), requests.cluster, requests.node);
      },
      [&](DescribedConnection& connection) {
        NodeRequests connected = requests;
        connected.connection = &connection;
        return connected.ask(request, own, deadline).answer;
      });
}

void LedSystem::learn_id(Response& response, const StoreAnswer& answer) {
  const ResponsePlace& place = question_for(response.node)->me_at;
  if (response.me || place.empty() || !answer.is_good() || !(response.me = answer.at(place)))
    return;
  const std::lock_guard lock(mutex_);
  names_[plain_text(*response.me)] = response.node.name;
}

// Ids of the system's own may be small numbers, but need not be those of the nodes.
std::string LedSystem::node_with_id(Response& response, const Value& id) {
  const auto [known, is_new] = response.nodes.try_emplace(plain_text(id));
  if (!is_new) return known->second;
  if (response.me && id.is_int() &&
      node_named(*response.me, response.cluster, what().has_fresh_ids) != response.node.name) {
    const std::lock_guard lock(mutex_);
    if (!names_.contains(known->first)) return {};
  }
  return known->second = node_called(id, response.cluster);
}

std::optional<Leadership> LedSystem::leadership_in(const StoreAnswer& answer,
                                                   const Cluster& cluster, const Node& node) {
  Response response{cluster, node};
  return leadership_in(response, answer, "");
}

std::optional<Leadership> LedSystem::leadership_in(Response& response, const StoreAnswer& answer,
                                                   const std::string& group) {
  const LeaderQuestion& question = *question_for(response.node);
  // Without terms, all claims are of term 0, and only a change of the node shows an election.
  const auto term =
      question.term_at.empty() ? std::optional<std::int64_t>(0) : answer.number(question.term_at);
  if (term) learn_id(response, answer);
  if (!question.leads.empty()) {
    const bool leads = answer.is_good() && answer.fits(question.leads);
    // A follower may report no term, and where the status tells the role it has another.
    const bool tells_role = std::ranges::any_of(question.leads, [&](const AnswerRule& rule) {
      return rule.at.empty() ? rule.status != 0 : answer.is_good() && answer.at(rule.at);
    });
    if (!(term && answer.is_good()) && (leads || !tells_role)) return std::nullopt;
    return leadership_by_role(response, group, leads, term);
  }
  if (!answer.is_good()) return std::nullopt;
  const Value leader = answer.at(question.leader_at).value_or(Value());
  if (!term && leader != Value(false)) return std::nullopt;
  if (leader.is_nil() || leader.is_bool())
    return leadership_by_role(response, group, leader == Value(true), term);
  return Leadership{.leader = node_with_id(response, leader), .term = *term};
}

// Where a node tells only its own role, it follows whoever has said that it leads this term. So
// majorities, agreement and elections are seen as if each node named its leader.
Leadership LedSystem::leadership_by_role(const Response& response, const std::string& group,
                                         bool leads, std::optional<std::int64_t> term) {
  const Cluster& cluster = response.cluster;
  const Node& node = response.node;
  std::map<std::string, std::int64_t> leading;
  {
    const std::lock_guard lock(mutex_);
    leading_[group].erase(node.name);
    if (leads) leading_[group][node.name] = *term;
    leading = leading_[group];
  }
  std::erase_if(leading, [&](const auto& it) {
    return question_for(cluster.node(it.first)) != question_for(node);
  });
  if (leads) return {.leader = node.name, .term = *term};
  Leadership claim{.term = term.value_or(0)};
  if (!term)
    for (const auto& [name, its_term] : leading) claim.term = std::max(claim.term, its_term);
  std::erase_if(leading, [&](const auto& it) { return it.second != claim.term; });
  // Without terms, a leader that was killed would stay beside its successor.
  if (leading.size() > 1)
    std::erase_if(leading, [&](const auto& it) {
      return cluster.status(cluster.node(it.first)).life == Life::gone;
    });
  if (leading.size() == 1) claim.leader = leading.begin()->first;
  return claim;
}

}  // namespace clew
