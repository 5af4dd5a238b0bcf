#include "tests/subjects/raft/simulated_cluster.h"

#include <algorithm>

namespace raft {
namespace {

constexpr Time tick_length = std::chrono::milliseconds(10);

}  // namespace

SimulatedCluster::SimulatedCluster(const Settings& settings, NodeId nodes, std::uint64_t seed)
    : settings_(settings), random_(seed) {
  for (NodeId id = 1; id <= nodes; ++id) {
    settings_.members[id] = "n" + std::to_string(id);
    ids_.push_back(id);
  }
  for (const NodeId id : ids_) start(id);
  tick();
}

void SimulatedCluster::after(Time delay, std::function<void()> what) {
  events_.emplace(now_ + delay, std::move(what));
}

void SimulatedCluster::run_for(Time length) {
  const Time end = now_ + length;
  while (!events_.empty() && events_.begin()->first <= end) {
    const auto event = events_.extract(events_.begin());
    now_ = event.key();
    event.mapped()();
  }
  now_ = end;
}

void SimulatedCluster::tick() {
  for (const NodeId id : ids_)
    if (Node& node = nodes_[id]; node.replica && !node.paused) {
      node.replica->tick(now_);
      work(id, node);
      // Only here: it takes time.
      const auto [state, fresh] =
          states_.emplace(node.replica->applied(), node.replica->store().hash());
      if (!fresh && state->second != node.replica->store().hash() && broken_.empty())
        broken_ = "n" + std::to_string(id) + " has other values than others had after entry " +
                  std::to_string(state->first);
    }
  after(tick_length, [this] { tick(); });
}

void SimulatedCluster::ask(NodeId id, const Request& request, const Answered& answered) {
  const std::uint64_t client = ++last_client_;
  Node& node = nodes_.at(id);
  if (!node.replica) return answered(std::nullopt);
  node.clients[client] = answered;
  tell(id, 0,
       [this, client, request](Replica& replica) { replica.request(client, request, now_); });
}

// A paused node hears everything when it goes on.
void SimulatedCluster::tell(NodeId id, NodeId sender, const std::function<void(Replica&)>& what) {
  Node& node = nodes_.at(id);
  if (!node.replica) return;
  if (node.paused) return node.inbox.emplace_back(sender, what), void();
  what(*node.replica);
  work(id, node);
}

void SimulatedCluster::work(NodeId id, Node& node) {
  const Work work = node.replica->take();
  node.in_cache.insert(node.in_cache.end(), work.records.begin(), work.records.end());
  if (work.sync) {
    for (const Record& record : node.in_cache) node.on_disk.redo(record);
    node.in_cache.clear();
  }
  for (const Message& message : work.messages) {
    if (on_send_) on_send_(message);
    const Time latency(random_.between(1, slowest_.count()));
    after(latency, [this, message = std::make_shared<const Message>(message)] {
      if (cut_.contains({message->from, message->to})) return;
      tell(message->to, message->from,
           [this, message](Replica& to) { to.receive(*message, now_); });
    });
  }
  for (const Answer& answer : work.answers)
    if (const auto client = node.clients.extract(answer.client)) client.mapped()(answer);
  watch(id, *node.replica);
}

void SimulatedCluster::watch(NodeId id, const Replica& replica) {
  if (!replica.consensus().leads() || !broken_.empty()) return;
  const Term term = replica.consensus().term();
  if (const NodeId first = leaders_.emplace(term, id).first->second; first != id)
    broken_ = "n" + std::to_string(first) + " and n" + std::to_string(id) + " both lead in term " +
              std::to_string(term);
}

// ---- Orders

template <class Order>
bool SimulatedCluster::order(const Order& what) {
  const NodeId id = leader();
  if (id == 0 || nodes_.at(id).paused) return false;
  Node& node = nodes_.at(id);
  const bool done = what(*node.replica);
  work(id, node);
  return done;
}

bool SimulatedCluster::add_node() {
  const NodeId id = ids_.back() + 1;
  const bool added = order([&](Replica& leader) {
    Members members = leader.consensus().log().members();
    members[id] = "n" + std::to_string(id);
    return leader.change(members);
  });
  if (!added) return false;
  ids_.push_back(id);
  start(id);
  return true;
}

bool SimulatedCluster::remove_node(NodeId node) {
  return order([&](Replica& leader) {
    Members members = leader.consensus().log().members();
    return members.size() > 2 && members.erase(node) == 1 && leader.change(members);
  });
}

bool SimulatedCluster::hand_over(NodeId successor) {
  return order([&](Replica& leader) { return leader.hand_over(successor); });
}

// ---- What goes wrong

void SimulatedCluster::split(const std::set<NodeId>& side) {
  for (const NodeId from : ids_)
    for (const NodeId to : ids_)
      if (side.contains(from) != side.contains(to)) cut(from, to);
}

void SimulatedCluster::stop(NodeId id, bool power) {
  Node& node = nodes_.at(id);
  if (!node.replica) return;
  node.replica.reset();
  node.paused = false;
  node.inbox.clear();
  if (!power)
    for (const Record& record : node.in_cache) node.on_disk.redo(record);
  node.in_cache.clear();
  for (const auto& [client, answered] : std::exchange(node.clients, {})) answered(std::nullopt);
}

void SimulatedCluster::start(NodeId id) {
  Node& node = nodes_[id];
  if (node.replica) return;
  Settings settings = settings_;
  settings.self = id;
  if (!settings.members.contains(id)) settings.members.clear();
  settings.seed = random_.next();
  node.replica = std::make_unique<Replica>(settings, node.on_disk, random_.next() >> 2, now_);
}

void SimulatedCluster::resume(NodeId id) {
  Node& node = nodes_.at(id);
  if (!std::exchange(node.paused, false)) return;
  // One sender after the other, as sockets are read.
  std::vector<NodeId> order = ids_;
  order.push_back(0);
  random_.shuffle(order);
  auto inbox = std::exchange(node.inbox, {});
  std::stable_sort(inbox.begin(), inbox.end(), [&](const auto& a, const auto& b) {
    return std::find(order.begin(), order.end(), a.first) <
           std::find(order.begin(), order.end(), b.first);
  });
  for (const auto& [sender, what] : inbox) tell(id, sender, what);
}

void SimulatedCluster::heal() {
  mend_links();
  for (const NodeId id : ids_) start(id), resume(id);
}

NodeId SimulatedCluster::leader() const {
  NodeId leader = 0;
  Term latest = 0;
  for (const auto& [id, node] : nodes_)
    if (node.replica && node.replica->consensus().leads() &&
        node.replica->consensus().term() >= latest) {
      leader = id;
      latest = node.replica->consensus().term();
    }
  return leader;
}

}  // namespace raft
