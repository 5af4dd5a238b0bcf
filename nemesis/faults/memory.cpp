// memory: servers that get no more memory than they have.
//
// RLIMIT_DATA of the process, from outside: what it asks for beyond that and `room`
// MiB more is refused by the kernel. Programs that cannot go on without end by
// themselves, in the middle of whatever they were doing, with or without saying so;
// healing lifts the limit and starts those again. Needs no cgroup.

#include <array>
#include <utility>

#include "harness/error.h"
#include "harness/fault_uses.h"
#include "harness/nemesis.h"
#include "nemesis/servers.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

constexpr std::int64_t mib = 1 << 20;
constexpr std::int64_t most_room = 1 << 20;  // MiB.

class Memory final : public Fault {
 public:
  static constexpr std::string_view name = "memory";
  static constexpr std::string_view summary =
      "limits the memory of servers to what they already use, so that further allocations fail";
  static constexpr std::array<OptionSpec, 1> options{{
      {"room", OptionSpec::Kind::number, "0", "the MiB that a server may still allocate"},
  }};

  static FaultEffects effects(const FaultRecord& /*record*/) {
    return {.restarts_servers = true,
            .may_crash_server = true,
            .limits_memory = true,
            .impairs_nodes = true,
            .injected_error = "ENOMEM"};
  }

  static FaultUses uses(const FaultRecord& /*record*/) { return {.colour = "#3d4fd1"}; }

  explicit Memory(const Options& given) : room_(given.number("room")) {
    if (room_ < 0 || room_ > most_room)
      throw UsageError("room: must be 0 to " + std::to_string(most_room) + " MiB");
  }

  std::vector<std::string> targets() const override { return node_targets(); }

  Parameters draw(const std::string& /*kind*/, double strength, Rng& rng) const override {
    const auto most = static_cast<std::int64_t>(32 * (1 - strength));
    return {{"room", std::to_string(rng.between(0, most))}};
  }

  std::vector<Need> needs() const override { return {Need::limit_memory}; }

  Value inject(Arena& arena, const Order& order, Rng& rng, Deadline deadline) override {
    const std::vector<Node> nodes = pick_nodes(arena, order.target, rng, deadline, is_alive);
    for (const Node& server : servers_of(arena, nodes)) {
      victims_.push_back({server, arena.cluster.status(server).pid});
      arena.cluster.machine(server).limit_memory(server.service, room_ * mib);
    }
    return hit_nodes(nodes);
  }

  Evidence verify(Arena& arena) override {
    Evidence evidence{.holds = !victims_.empty()};
    for (const auto& [server, pid] : victims_) {
      const auto limited = arena.cluster.machine(server).memory_of(server.service);
      const ProcessStatus status = arena.cluster.status(server);
      const bool ours = status.pid == pid;
      const bool died = ours && status.life == Life::gone && status.ending != "killed by SIGKILL";
      evidence.holds = evidence.holds && (limited || died);
      evidence.add(server.text() +
                   (limited ? ": has " + std::to_string(limited->has / mib) + " MiB, gets " +
                                  std::to_string(limited->most / mib) + " at most"
                    : ours ? ": its server " + status.ending
                           : ": has another server"));
    }
    return evidence;
  }

  void heal(Arena& arena, Deadline /*deadline*/) override {
    for (const auto& [server, pid] : victims_) {
      arena.cluster.machine(server).lift_memory_limit(server.service);
      start_unless_held(arena, server, "");
    }
  }

  // One that was just dying when the limit was lifted is started again here.
  Evidence verify_healed(Arena& arena) override {
    Evidence evidence{.holds = true};
    for (const auto& [server, pid] : victims_) {
      start_unless_held(arena, server, "");
      const ProcessStatus status = arena.cluster.status(server);
      const bool well = is_alive(status.life) || arena.downs->is_held(server.text(), "");
      evidence.holds = evidence.holds && well;
      evidence.add(server.text() +
                   (is_alive(status.life) ? " runs" : " is down: " + status.ending));
    }
    return evidence;
  }

 private:
  const std::int64_t room_;
  std::vector<std::pair<Node, pid_t>> victims_;
};

const Register<Fault, Memory> memory_registered;

}  // namespace
}  // namespace clew
