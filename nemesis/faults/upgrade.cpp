// upgrade: servers get their next version, one node after another, on the data that they have.
//
// Asked for by the versions of a run, `clew test etcd@3.4.23..3.5.16`; where the next one is older
// it is a downgrade. A server is asked to end, as whoever upgrades it does, and only killed where
// it does not. No node takes the step after next before all have taken the next one. It stays:
// healing only starts what is down.

#include <signal.h>

#include <algorithm>
#include <array>
#include <thread>

#include "harness/error.h"
#include "harness/fault_uses.h"
#include "harness/nemesis.h"
#include "harness/roles.h"
#include "harness/systems/servers.h"
#include "nemesis/servers.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

constexpr Nanos end_patience = std::chrono::seconds(3);
constexpr Nanos back_patience = std::chrono::seconds(15);  // Of a busy machine with Java.
constexpr Nanos version_patience = std::chrono::milliseconds(500);
constexpr auto look_again_after = std::chrono::milliseconds(50);

class Upgrade final : public Fault {
 public:
  static constexpr std::string_view name = "upgrade";
  static constexpr std::string_view summary =
      "restarts the servers one by one with the next version of the run, such as in "
      "etcd@3.4.23..3.5.16. The heal does not undo it";
  static constexpr std::array<OptionSpec, 0> options{};

  // It picks only servers that run, so it does not count as replacing a frozen one.
  static FaultEffects effects(const FaultRecord& /*record*/) { return {.upgrades = true}; }

  static FaultUses uses(const FaultRecord& /*record*/) { return {.colour = "#8a3ffc"}; }

  explicit Upgrade(const Options& /*given*/) {}

  std::vector<std::string> targets() const override { return node_targets(); }
  bool in_all() const override { return false; }      // A run with two versions has it anyway.
  double inject_share() const override { return 1; }  // The change is the fault.
  std::string why_not(const System& system, const std::string& /*kind*/) const override {
    const auto* versions = dynamic_cast<const HasVersions*>(&system);
    if (versions == nullptr) return "it is to be had in one version only";
    return versions->servers().steps().size() > 1
               ? ""
               : "name the versions, as in clew test etcd@3.4.23..3.5.16";
  }

  Value inject(Arena& arena, const Order& order, Rng& rng, Deadline deadline) override {
    id_ = order.id;
    const std::vector<Node> nodes = pick_behind(arena, order.target, rng, deadline);
    const Node& first = nodes.front();
    Servers& servers = face(arena).servers();
    const std::string to = servers.steps().at(servers.step_of(first) + 1);
    std::string why;
    do {
      why = face(arena).announce_step(arena.cluster, first, to, soon(deadline));
    } while (!why.empty() && wait_a_little(deadline));
    if (!why.empty()) throw HarnessError(why);
    for (const Node& node : nodes) {
      if (!moved_.empty() && left(deadline) == Nanos{0}) break;  // The others' turn comes.
      moved_.push_back({.node = node, .from = servers.version(node)});
      move(arena, node, deadline);
    }
    return hit_nodes(moved_nodes());
  }

  Evidence verify(Arena& arena) override {
    Evidence evidence{.holds = !moved_.empty()};
    for (const Moved& each : moved_) {
      const auto running =
          face(arena).running_version(arena.cluster, each.node, Clock::now() + version_patience);
      evidence.holds = evidence.holds && running == face(arena).servers().version(each.node);
      evidence.add(each.node.name + " had " + each.from +
                   (running ? ", runs " + *running : ", does not respond"));
    }
    return evidence;
  }

  void heal(Arena& arena, Deadline /*deadline*/) override {
    arena.downs->let_go(id_);
    for (const Moved& each : moved_) start_unless_held(arena, each.node, id_);
  }

  Evidence verify_healed(Arena& arena) override {
    Evidence evidence{.holds = true};
    for (const Moved& each : moved_) {
      const ProcessStatus status = arena.cluster.status(each.node);
      const bool held = arena.downs->is_held(each.node.name, id_);
      evidence.holds = evidence.holds && (is_alive(status.life) || held);
      evidence.add(each.node.name + (held ? " is kept down by another fault"
                                     : is_alive(status.life)
                                         ? " runs " + face(arena).servers().version(each.node)
                                         : " is down: " + status.ending));
    }
    return evidence;
  }

 private:
  struct Moved {
    Node node{};
    std::string from{};
  };

  static HasVersions& face(const Arena& arena) {
    auto* versions = dynamic_cast<HasVersions*>(&arena.system);
    if (versions == nullptr) throw HarnessError("this system has one version only");
    return *versions;
  }

  static Deadline soon(Deadline deadline) {
    return std::min(deadline, Clock::now() + version_patience);
  }

  static bool wait_a_little(Deadline deadline) {
    std::this_thread::sleep_for(std::min<Nanos>(left(deadline), look_again_after));
    return left(deadline) > Nanos{0};
  }

  // Of those that are the furthest behind; who is ahead already gives its turn to one of them.
  static std::vector<Node> pick_behind(Arena& arena, const std::string& target, Rng& rng,
                                       Deadline deadline) {
    const Servers& servers = face(arena).servers();
    std::size_t step = servers.steps().size();
    for (const Node& node : store_nodes(arena.system, arena.cluster))
      step = std::min(step, servers.step_of(node));
    if (step + 1 >= servers.steps().size())
      throw HarnessError("every node has " + servers.steps().back() + " already");
    const auto running = [](Life life) { return life == Life::running; };
    const auto ahead = [&](const Node& node) { return servers.step_of(node) > step; };
    std::vector<Node> nodes = pick_nodes(arena, target, rng, deadline, running);
    std::erase_if(nodes, ahead);
    if (!nodes.empty()) return nodes;
    nodes = pick_nodes(arena, "all", rng, deadline, running);
    std::erase_if(nodes, ahead);
    if (nodes.empty()) throw HarnessError("the nodes that are left to upgrade are down");
    return {rng.pick(nodes)};
  }

  std::vector<Node> moved_nodes() const {
    std::vector<Node> nodes;
    for (const Moved& each : moved_) nodes.push_back(each.node);
    return nodes;
  }

  void move(Arena& arena, const Node& node, Deadline deadline) const {
    arena.downs->take(node.name, id_);
    arena.cluster.signal(node, SIGTERM);
    if (!arena.cluster.await(node, Life::gone, Clock::now() + end_patience)) {
      arena.cluster.signal(node, SIGKILL);
      if (!arena.cluster.await(node, Life::gone, Clock::now() + end_patience))
        throw HarnessError(node.name + " did not end");
    }
    Servers& servers = face(arena).servers();
    servers.upgrade(node);
    arena.downs->let_go(id_);
    // One that ends at once may be too early: a downgrade waits for the cluster to agree on it. Who
    // looked away too soon would not know which version runs.
    const Deadline back = std::max(deadline, Clock::now() + back_patience);
    do {
      start_unless_held(arena, node, id_);
      if (face(arena).running_version(arena.cluster, node, soon(back)) == servers.version(node))
        return;
    } while (wait_a_little(back));
  }

  std::string id_;
  std::vector<Moved> moved_;
};

const Register<Fault, Upgrade> upgrade_registered;

}  // namespace
}  // namespace clew
