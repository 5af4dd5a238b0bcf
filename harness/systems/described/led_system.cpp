#include "harness/systems/described/led_system.h"

#include <algorithm>
#include <cctype>

#include "harness/systems/described/node_named.h"

namespace clew {
namespace {

std::string plain_text(const Value& value) {
  return value.is_text() ? value.as_text() : to_json(value);
}

// What is there says so: not nil, false, 0 or an empty text, as servers leave out or write no.
bool says_yes(const std::optional<Value>& value) {
  return value && !value->is_nil() && *value != Value(false) && *value != Value(0) &&
         *value != Value("");
}

}  // namespace

std::string LedSystem::node_called(const Value& id, const Cluster& cluster) {
  const std::lock_guard lock(mutex_);
  const auto known = names_.find(to_json(id));
  return known != names_.end() ? known->second : node_named(id, cluster);
}

std::optional<Leadership> LedSystem::leadership(Cluster& cluster, const Node& node,
                                                Deadline deadline) {
  const std::optional<StoreAnswer> status = status_of(cluster, node, deadline);
  return status ? leadership_in(*status, cluster, node) : std::nullopt;
}

// Only the clients' port is known to serve several connections at once.
std::optional<StoreAnswer> LedSystem::status_of(Cluster& cluster, const Node& node,
                                                Deadline deadline) {
  const RequestTemplate& request = what().leader->request;
  NodeRequests requests = requests_to(cluster, node);
  if (request.port != 0) return requests.ask(request, {}, deadline).answer;
  return status_connections_.ask(
      cluster, node, [&] { return std::make_unique<DescribedConnection>(what(), cluster, node); },
      [&](DescribedConnection& connection) {
        requests.connection = &connection;
        return requests.ask(request, {}, deadline).answer;
      });
}

std::optional<Leadership> LedSystem::leadership_in(const StoreAnswer& answer,
                                                   const Cluster& cluster, const Node& node) {
  const LeaderQuestion& question = *what().leader;
  // Without terms, all claims are of term 0, and only a change of the node shows an election.
  const auto term =
      question.term_at.empty() ? std::optional<std::int64_t>(0) : answer.number(question.term_at);
  const auto me = question.me_at.empty() ? std::nullopt : answer.at(question.me_at);
  if (me && term && answer.is_good()) {
    const std::lock_guard lock(mutex_);
    names_[to_json(*me)] = node.name;
  }
  if (!question.leads.empty()) {
    const bool leads = answer.is_good() && answer.fits(question.leads);
    // A follower may report no term, and where the status tells the role it has another.
    const bool tells_role = std::ranges::any_of(question.leads, [&](const AnswerRule& rule) {
      return rule.at.empty() ? rule.status != 0 : answer.is_good() && answer.at(rule.at);
    });
    if (!(term && answer.is_good()) && (leads || !tells_role)) return std::nullopt;
    return leadership_by_role(cluster, node, leads, term);
  }
  if (!answer.is_good()) return std::nullopt;
  const Value leader = answer.at(question.leader_at).value_or(Value());
  if (!term && leader != Value(false)) return std::nullopt;
  if (leader.is_nil() || leader.is_bool())
    return leadership_by_role(cluster, node, leader == Value(true), term);
  // Ids of the system's own may be small numbers, but need not be those of the nodes.
  if (me && node_named(*me, cluster) != node.name && leader.is_int()) {
    const std::lock_guard lock(mutex_);
    if (!names_.contains(to_json(leader))) return Leadership{.term = *term};
  }
  return Leadership{.leader = node_called(leader, cluster), .term = *term};
}

// Where a node tells only its own role, it follows whoever has said that it leads this term. So
// majorities, agreement and elections are seen as if each node named its leader.
Leadership LedSystem::leadership_by_role(const Cluster& cluster, const Node& node, bool leads,
                                         std::optional<std::int64_t> term) {
  std::map<std::string, std::int64_t> leading;
  {
    const std::lock_guard lock(mutex_);
    leading_.erase(node.name);
    if (leads) leading_[node.name] = *term;
    leading = leading_;
  }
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

// A request without the member only makes the leader step down.
SystemFacts MemberedSystem::facts() const {
  SystemFacts facts = what().facts;
  facts.promises_transfers &=
      can(MemberChange::transfer) && what().members->changes.at("transfer").uses("id");
  facts.tolerates_absent_learner &=
      can(MemberChange::learner) && !what().members->learner_at.empty();
  return facts;
}

bool MemberedSystem::can(MemberChange change) const {
  const auto knows = [this](const char* name) { return what().members->changes.contains(name); };
  switch (change) {
    case MemberChange::remove:
    case MemberChange::replace: return knows("add") && knows("remove");
    case MemberChange::learner:
      return knows("add-learner") && knows("promote") && knows("remove") && knows("add");
    case MemberChange::transfer: return knows("transfer");
  }
  return false;
}

std::optional<std::vector<Member>> MemberedSystem::members(Cluster& cluster, const Node& via,
                                                           Deadline deadline) {
  const MembersQuestion& question = *what().members;
  const DescribedReply reply = requests_to(cluster, via).ask(question.list, {}, deadline);
  if (!reply.answer || !reply.answer->is_good()) return std::nullopt;
  const auto list = reply.answer->at(question.each_at);
  if (!list || !list->is_list()) return std::nullopt;
  std::vector<Member> members;
  for (const Value& each : list->as_list()) {
    const auto id = value_at(each, question.id_at), node = value_at(each, question.node_at);
    if (!id || !node || (question.id_at.empty() && each.is_object())) return std::nullopt;
    members.push_back(
        {.id = plain_text(*id),
         .node = node_called(*node, cluster),
         .learner = !question.learner_at.empty() && says_yes(value_at(each, question.learner_at)),
         .started = question.started_at.empty() || says_yes(value_at(each, question.started_at))});
  }
  return members;
}

// Sends a request that changes something; "" if it was accepted. Some stores take it only where the
// leader is: refused elsewhere it is sent there.
std::string MemberedSystem::order(Cluster& cluster, const Node& via, const std::string& change,
                                  const Variables& own, Deadline deadline) {
  const auto told = [&](const Node& node) {
    NodeRequests requests = requests_to(cluster, node);
    requests.variables.emplace("via", node.address);
    return requests.ask(what().members->changes.at(change), own, deadline);
  };
  DescribedReply reply = told(via);
  if (reply.answer && !reply.answer->is_good())
    if (const auto claim = leadership(cluster, via, deadline);
        claim && !claim->leader.empty() && claim->leader != via.name)
      reply = told(cluster.node(claim->leader));
  if (!reply.answer) return via.name + ": " + reply.error;
  return reply.answer->is_good() ? "" : via.name + ": " + reply.answer->text();
}

std::string MemberedSystem::remove_member(Cluster& cluster, const Node& via, const Member& member,
                                          Deadline deadline) {
  return order(cluster, via, "remove", {{"id", member.id}}, deadline);
}

std::string MemberedSystem::add_member(Cluster& cluster, const Node& via, const Node& node,
                                       bool learner, Deadline deadline) {
  return order(
      cluster, via, learner ? "add-learner" : "add",
      {{"node", node.name}, {"address", node.address}, {"number", std::to_string(node.id)}},
      deadline);
}

std::string MemberedSystem::promote_member(Cluster& cluster, const Node& via, const Member& member,
                                           Deadline deadline) {
  return order(cluster, via, "promote", {{"id", member.id}}, deadline);
}

std::string MemberedSystem::move_leader(Cluster& cluster, const Node& leader, const Member& to,
                                        Deadline deadline) {
  return order(cluster, leader, "transfer", {{"id", to.id}}, deadline);
}

void MemberedSystem::will_join(const Node& node, const std::vector<Member>& members) {
  const std::lock_guard lock(mutex_);
  std::vector<std::string>& names = joins_[node.id];
  names.clear();
  for (const Member& member : members) names.push_back(member.node);
}

std::vector<Node> MemberedSystem::listed(const Cluster& cluster, const Node& node) {
  std::vector<Node> nodes = LedSystem::listed(cluster, node);
  const std::lock_guard lock(mutex_);
  const auto known = joins_.find(node.id);
  if (known != joins_.end())
    std::erase_if(nodes, [&](const Node& each) {
      return std::find(known->second.begin(), known->second.end(), each.name) ==
             known->second.end();
    });
  return nodes;
}

bool MemberedSystem::has_joined(const Node& node) {
  const std::lock_guard lock(mutex_);
  return joins_.contains(node.id);
}

}  // namespace clew
