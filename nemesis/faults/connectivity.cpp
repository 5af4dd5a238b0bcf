// connectivity: goes through every partial network that a cluster with a leader can have.
//
// Five nodes of which one leads have 90, up to who is which follower; networks.h has the list. In
// 55 of them some majority is whole: each of it reaches each other. There a change must succeed,
// whoever else is in the way, and a network stays until one does, or until a checker has a finding.
// In the others Raft may stand still, and nothing is demanded.
//
// Each run draws its own order; who leads is looked up when a network comes into force. Links work
// both ways or not at all: over TCP a link that works one way works none.

#include <algorithm>
#include <array>
#include <string>

#include "harness/error.h"
#include "harness/fault_uses.h"
#include "harness/nemesis.h"
#include "harness/roles.h"
#include "nemesis/election.h"
#include "nemesis/networks.h"
#include "nemesis/progress_wait.h"
#include "nemesis/shapes.h"
#include "nemesis/targets.h"
#include "nemesis/traffic.h"

namespace clew {
namespace {

class Connectivity final : public Fault {
 public:
  static constexpr std::string_view name = "connectivity";
  static constexpr std::string_view summary =
      "tries each pattern of cut links in turn. Writes must succeed whenever a majority is fully "
      "connected";
  static constexpr std::array<OptionSpec, 0> options{};

  // A leader may send a whole batch with each probe for where a follower's log fits. With large
  // values or slow links that takes longer than a network is given.
  static FaultEffects effects(const FaultRecord& /*record*/) {
    return {.partial_network = true,
            .needs_small_values = true,
            .needs_fast_links = true,
            .spares_servers = true};
  }

  static FaultUses uses(const FaultRecord& /*record*/) { return {.colour = "#94553f"}; }

  explicit Connectivity(const Options& /*given*/) {}

  // The networks by their number in the list, from 1 on. Fewer nodes have fewer: there the count
  // begins again.
  std::vector<std::string> kinds() const override {
    std::vector<std::string> numbers;
    for (std::size_t i = 1; i <= partial_networks(most_networked).size(); ++i)
      numbers.push_back(std::to_string(i));
    return numbers;
  }
  std::vector<std::string> targets() const override { return {"leader"}; }
  std::vector<Need> needs() const override { return {Need::cut_links}; }
  std::string why_not(const System& system, const std::string& /*kind*/) const override {
    return why_no_elections(system);
  }
  std::string why_not_on(std::size_t nodes) const override {
    if (nodes >= fewest_networked && nodes <= most_networked) return {};
    return "it knows the networks of " + std::to_string(fewest_networked) + " to " +
           std::to_string(most_networked) + " nodes, not of " + std::to_string(nodes);
  }
  bool in_all() const override { return false; }  // With other faults in force nothing is demanded.
  Nanos turn() const override { return std::chrono::seconds(3); }

  Value inject(Arena& arena, const Order& order, Rng& rng, Deadline deadline) override {
    Network& network = need_network(arena, "cut");
    const int nodes = static_cast<int>(arena.cluster.nodes().size());
    const auto& all = partial_networks(store_nodes(arena.system, arena.cluster).size());
    const std::size_t number = (std::stoull(order.kind) - 1) % all.size();
    const PartialNetwork& wanted = all[number];
    due_ = wanted.has_majority;
    const Node leader = find_leader(arena, deadline);
    cut_ = links_without(wanted, places(arena, leader, rng));
    id_ = order.id;
    network.overlay(id_, holes(nodes, cut_));
    traffic_ = Traffic(network, cut_.links);
    return Value::object({{"network", static_cast<std::int64_t>(number + 1)},
                          {"of", static_cast<std::int64_t>(all.size())},
                          {"leader", leader.name},
                          {"views", views_of(arena, cut_)}});
  }

  // Followers may have nothing to say to each other: a link without frames is cut all the same.
  Evidence verify(Arena& arena) override {
    const Network& network = need_network(arena, "cut");
    const Traffic::Sum since = traffic_.since(network);
    return {.holds = links_in_force(network) == cut_.links.size() && since.passed == 0,
            .text = std::to_string(cut_.links.size()) + " links are cut, " + frames(since.dropped) +
                    " dropped, " + (since.passed == 0 ? "none" : grouped_number(since.passed)) +
                    " passed"};
  }

  bool is_done(Arena& arena) override { return !due_ || progress_.is_over(arena); }
  Nanos overtime() const override { return ProgressWait::in_partial_network; }

  void heal(Arena& arena, Deadline /*deadline*/) override {
    Network& network = need_network(arena, "cut");
    network.remove(id_);
    traffic_ = Traffic(network, cut_.links);
  }

  Evidence verify_healed(Arena& arena) override {
    const Network& network = need_network(arena, "cut");
    return {.holds = links_in_force(network) == 0,
            .text = std::to_string(links_in_force(network)) + " links are cut, " +
                    frames(traffic_.since(network).passed) + " passed since on those that were"};
  }

 private:
  // Which node has which place in the list: the leader the first, the others as it happens.
  static std::vector<int> places(const Arena& arena, const Node& leader, Rng& rng) {
    std::vector<int> ids;
    for (const Node& node : store_nodes(arena.system, arena.cluster))
      if (node.id != leader.id) ids.push_back(node.id);
    rng.shuffle(ids);
    ids.insert(ids.begin(), leader.id);
    return ids;
  }

  static Cut links_without(const PartialNetwork& wanted, const std::vector<int>& ids) {
    Cut cut;
    for (int a = 0; a < static_cast<int>(ids.size()); ++a)
      for (int b = a + 1; b < static_cast<int>(ids.size()); ++b) {
        if (std::find(wanted.links.begin(), wanted.links.end(), std::pair(a, b)) !=
            wanted.links.end())
          continue;
        const int one = ids[static_cast<std::size_t>(a)];
        const int other = ids[static_cast<std::size_t>(b)];
        cut.links.insert(cut.links.end(), {{one, other}, {other, one}});
      }
    return cut;
  }

  std::size_t links_in_force(const Network& network) const {
    const LinkMatrix links = network.in_force();
    return static_cast<std::size_t>(
        std::count_if(cut_.links.begin(), cut_.links.end(),
                      [&](const auto& link) { return links.at(link.first, link.second).hole; }));
  }

  std::string id_;
  Cut cut_;
  Traffic traffic_;   // Since it was cut, or since it was healed.
  bool due_ = false;  // A change must succeed.
  ProgressWait progress_;
};

const Register<Fault, Connectivity> connectivity_registered;

}  // namespace
}  // namespace clew
