#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/rng.h"
#include "tests/subjects/raft/replica.h"

namespace raft {

// Replicas whose time, network and disks are data: an hour takes seconds, and the same seed gives
// the same one. It watches them all the time: see broken().
class SimulatedCluster {
 public:
  // `settings`, but for `self`, `members` and `seed`.
  SimulatedCluster(const Settings& settings, NodeId nodes, std::uint64_t seed);

  using Listener = std::function<void(const Message&)>;
  void on_send(Listener listener) { on_send_ = std::move(listener); }

  Time now() const { return now_; }
  void after(Time delay, std::function<void()> what);
  void run_for(Time length);

  // `answered` is called at most once; with nothing where the node went down first.
  using Answered = std::function<void(const std::optional<Answer>&)>;
  void ask(NodeId node, const Request& request, const Answered& answered);

  // ---- What goes wrong. All of it is put right by heal().
  void cut(NodeId from, NodeId to) { cut_.insert({from, to}); }
  void split(const std::set<NodeId>& side);  // From all others; clients reach everybody.
  void cut_off(NodeId node) { split({node}); }
  void mend_links() { cut_.clear(), slowest_ = usual_latency; }
  void slow_down(Time slowest) { slowest_ = slowest; }  // And so change the order of messages.
  void kill(NodeId node) { stop(node, false); }
  void lose_power(NodeId node) { stop(node, true); }  // What was not synced is gone.
  void start(NodeId node);                            // If it is down.
  void pause(NodeId node) { nodes_.at(node).paused = replica(node) != nullptr; }
  void resume(NodeId node);
  void heal();

  // ---- Orders to the leader; false where it cannot now, or there is none.
  bool add_node();
  bool remove_node(NodeId node);
  bool hand_over(NodeId successor);

  const std::vector<NodeId>& nodes() const { return ids_; }  // Also those that were removed.
  NodeId leader() const;                                     // Of the latest term; 0: none.
  const Replica* replica(NodeId node) const { return nodes_.at(node).replica.get(); }
  // The first thing seen that no Raft may do: two leaders in a term, or two nodes that have
  // different values after the same entry. Empty: none.
  const std::string& broken() const { return broken_; }

 private:
  static constexpr Time usual_latency = std::chrono::milliseconds(1);

  struct Node {
    std::unique_ptr<Replica> replica{};  // None while it is down.
    Log on_disk{};
    std::vector<Record> in_cache{};  // Written, but not synced.
    bool paused = false;
    std::vector<std::pair<NodeId, std::function<void(Replica&)>>>
        inbox{};  // By sender, 0: clients.
    std::map<std::uint64_t, Answered> clients{};
  };

  template <class Order>
  bool order(const Order& what);
  void stop(NodeId node, bool power);
  void tick();
  void tell(NodeId node, NodeId sender, const std::function<void(Replica&)>& what);
  void work(NodeId id, Node& node);
  void watch(NodeId id, const Replica& replica);

  Settings settings_;
  clew::Rng random_;
  Time now_ = std::chrono::hours(1);
  std::multimap<Time, std::function<void()>> events_;
  std::vector<NodeId> ids_;
  std::map<NodeId, Node> nodes_;
  std::set<std::pair<NodeId, NodeId>> cut_;
  Time slowest_ = usual_latency;
  std::uint64_t last_client_ = 0;
  std::map<Term, NodeId> leaders_;
  std::map<Index, std::uint64_t> states_;  // What the store was after that entry, as a hash.
  std::string broken_;
  Listener on_send_;
};

}  // namespace raft
