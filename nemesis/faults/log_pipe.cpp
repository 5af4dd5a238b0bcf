// log-pipe: nobody reads what servers print, and the pipe that it goes into is full.
//
// So it is when a log collector hangs. A server that waits for its own log stands still at that
// place, holding whatever locks it holds; one that prints nothing feels nothing. What it had to say
// is in its log once somebody reads again.

#include <array>

#include "harness/fault_uses.h"
#include "harness/nemesis.h"
#include "nemesis/servers.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

class UnreadLogs final : public Fault {
 public:
  static constexpr std::string_view name = "log-pipe";
  static constexpr std::string_view summary =
      "stops reading the servers' output, as a stuck log collector would, so that a server may "
      "block when it logs";
  static constexpr std::array<OptionSpec, 0> options{};

  static FaultEffects effects(const FaultRecord& /*record*/) { return {.impairs_nodes = true}; }

  static FaultUses uses(const FaultRecord& /*record*/) { return {.colour = "#3f7a70"}; }

  explicit UnreadLogs(const Options& /*given*/) {}

  std::vector<std::string> targets() const override { return node_targets(); }
  std::vector<Need> needs() const override { return {Need::pipe_logs}; }

  Value inject(Arena& arena, const Order& order, Rng& rng, Deadline deadline) override {
    const std::vector<Node> nodes = pick_nodes(arena, order.target, rng, deadline, is_alive);
    servers_ = servers_of(arena, nodes);
    for (const Node& server : servers_)
      arena.cluster.machine(server).stop_reading_log(server.service);
    return hit_nodes(nodes);
  }

  Evidence verify(Arena& arena) override {
    Evidence evidence{.holds = !servers_.empty()};
    for (const Node& server : servers_) {
      const LogJam jam = look(arena, server);
      evidence.holds = evidence.holds && jam.unread && jam.holds == jam.room;
      evidence.add(server.text() + ": " + std::to_string(jam.holds) + " of " +
                   std::to_string(jam.room) + " bytes of its log's pipe are full, " +
                   std::to_string(jam.waiting) + " of its threads wait to print");
    }
    return evidence;
  }

  void heal(Arena& arena, Deadline /*deadline*/) override {
    for (const Node& server : servers_) arena.cluster.machine(server).read_log_on(server.service);
  }

  Evidence verify_healed(Arena& arena) override {
    Evidence evidence{.holds = true};
    for (const Node& server : servers_) {
      const LogJam jam = look(arena, server);
      evidence.holds = evidence.holds && !jam.unread && jam.holds < jam.room;
      evidence.add(server.text() + (jam.unread ? ": its log is not read" : ": its log is read"));
    }
    return evidence;
  }

 private:
  static LogJam look(const Arena& arena, const Node& server) {
    return arena.cluster.machine(server).log_jam_of(server.service).value_or(LogJam{});
  }

  std::vector<Node> servers_;
};

const Register<Fault, UnreadLogs> unread_logs_registered;

}  // namespace
}  // namespace clew
