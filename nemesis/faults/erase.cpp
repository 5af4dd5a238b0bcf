// erase: a server is killed, and restarted under its old identity with an empty disk.
//
// Unlike `wipe`, the membership stays, so the node breaks whatever it has promised. Raft does not
// tolerate that, but some systems claim to.

#include <array>
#include <csignal>

#include "harness/error.h"
#include "harness/fault_uses.h"
#include "harness/nemesis.h"
#include "nemesis/servers.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

class Erase final : public Fault {
 public:
  static constexpr std::string_view name = "erase";
  static constexpr std::string_view summary =
      "kills a server and restarts it with an empty disk under the same identity. Raft does not "
      "tolerate this, so use it only on a system that claims to";
  static constexpr std::array<OptionSpec, 0> options{};

  static FaultEffects effects(const FaultRecord& /*record*/) {
    return {.stops_nodes = true, .restarts_servers = true, .corrupts_data = true};
  }

  static FaultUses uses(const FaultRecord& /*record*/) { return {.colour = "#8c2f39"}; }

  explicit Erase(const Options& /*given*/) {}

  std::vector<std::string> targets() const override { return {"one", "leader", "follower"}; }
  bool in_all() const override { return false; }

  Value inject(Arena& arena, const Order& order, Rng& rng, Deadline deadline) override {
    id_ = order.id;
    nodes_ = pick_nodes(arena, order.target, rng, deadline, is_alive);
    for (Node& node : nodes_) node.service.clear();  // Its services share the disk.
    for (const Node& node : nodes_) arena.downs->take(node.name, id_);
    kill_and_await(arena, nodes_, Clock::now() + std::chrono::seconds(5));
    for (const Node& node : nodes_) {
      arena.cluster.machine(node).put(marker, id_);
      arena.cluster.wipe(node);
    }
    return hit_nodes(nodes_);
  }

  Evidence verify(Arena& arena) override {
    Evidence evidence{.holds = !nodes_.empty()};
    for (const Node& node : nodes_) {
      const bool empty = arena.cluster.machine(node).read(marker, 0, 1).empty();
      evidence.holds = evidence.holds && empty;
      evidence.add(node.name + ": " + arena.cluster.status(node).ending + "; a file in its data " +
                   (empty ? "folder is gone" : "folder is still there"));
    }
    return evidence;
  }

  void heal(Arena& arena, Deadline /*deadline*/) override {
    arena.downs->let_go(id_);
    for (const Node& node : nodes_) start_unless_held(arena, node, id_);
  }

  Evidence verify_healed(Arena& arena) override {
    Evidence evidence{.holds = true};
    for (const Node& node : nodes_) {
      const ProcessStatus status = arena.cluster.status(node);
      const bool held = arena.downs->is_held(node.name, id_);
      evidence.holds = evidence.holds && (held || is_alive(status.life));
      evidence.add(node.name + (is_alive(status.life) ? " runs"
                                : held                ? " is down for another fault"
                                                      : " is down: " + status.ending));
    }
    return evidence;
  }

 private:
  static constexpr const char* marker = "data/clew-erase";
  std::string id_{};
  std::vector<Node> nodes_{};
};

const Register<Fault, Erase> erase_registered;

}  // namespace
}  // namespace clew
