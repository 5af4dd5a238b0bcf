// shutdown: SIGTERM, then SIGKILL after a grace period, as systemd and Kubernetes stop a server.
//
// It runs code that no crash does: cancelling requests, handing over, flushing and closing files.

#include <array>
#include <csignal>

#include "harness/error.h"
#include "harness/fault_uses.h"
#include "harness/nemesis.h"
#include "nemesis/servers.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

class Shutdown final : public Fault {
 public:
  static constexpr std::string_view name = "shutdown";
  static constexpr std::string_view summary =
      "stops servers with SIGTERM, as systemd or Kubernetes would, and restarts them at the heal";
  static constexpr std::array<OptionSpec, 1> options{{
      {"grace", OptionSpec::Kind::duration, "3s",
       "send SIGKILL if the server is still running after this long; at most 10s"},
  }};

  static FaultEffects effects(const FaultRecord& /*record*/) {
    return {.stops_nodes = true,
            .restarts_servers = true,
            .may_crash_server = true,
            .ends_with_restart = true,
            .graceful = true};
  }

  static FaultUses uses(const FaultRecord& /*record*/) {
    return {.colour = "#a8553a", .in_searches = true};
  }

  explicit Shutdown(const Options& given) : grace_(given.duration("grace")) {
    if (grace_ > std::chrono::seconds(10)) throw UsageError("grace: must be at most 10 s");
  }

  std::vector<std::string> targets() const override { return node_targets(); }
  bool in_all() const override { return false; }

  Value inject(Arena& arena, const Order& order, Rng& rng, Deadline deadline) override {
    id_ = order.id;
    nodes_ = pick_nodes(arena, order.target, rng, deadline, is_alive);
    for (const Node& node : nodes_) arena.downs->take(node.text(), id_);
    for (const Node& node : nodes_) arena.cluster.signal(node, SIGTERM);
    const Deadline end_of_grace = Clock::now() + grace_;
    for (const Node& node : nodes_) arena.cluster.await(node, Life::gone, end_of_grace);
    kill_and_await(arena, nodes_, Clock::now() + std::chrono::seconds(5));
    return hit_nodes(nodes_);
  }

  Value partly_hit() const override { return nodes_.empty() ? Value() : hit_nodes(nodes_); }

  Evidence verify(Arena& arena) override {
    Evidence evidence{.holds = !nodes_.empty()};
    for (const Node& server : servers_of(arena, nodes_)) {
      const ProcessStatus status = arena.cluster.status(server);
      evidence.holds = evidence.holds && status.life == Life::gone;
      evidence.add(server.text() + ": " + (is_alive(status.life) ? "runs" : status.ending));
    }
    return evidence;
  }

  void heal(Arena& arena, Deadline /*deadline*/) override {
    arena.downs->let_go(id_);
    for (const Node& node : nodes_) start_unless_held(arena, node, id_);
  }

  Evidence verify_healed(Arena& arena) override {
    Evidence evidence{.holds = true};
    for (const Node& server : servers_of(arena, nodes_)) {
      const ProcessStatus status = arena.cluster.status(server);
      const bool runs = is_alive(status.life);
      evidence.holds = evidence.holds && (runs || arena.downs->is_held(server.text(), id_));
      evidence.add(server.text() + (runs ? " runs" : " is down: " + status.ending));
    }
    return evidence;
  }

 private:
  Nanos grace_;
  std::string id_;
  std::vector<Node> nodes_;
};

const Register<Fault, Shutdown> shutdown_registered;

}  // namespace
}  // namespace clew
