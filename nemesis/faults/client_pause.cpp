// client-pause: clients stand still, between two operations, as a process that
// the garbage collector stops, or a laptop whose lid is closed.
//
// What a client holds by a lease it may lose meanwhile, without knowing it.

#include <algorithm>
#include <array>

#include "harness/fault_uses.h"
#include "harness/nemesis.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

class ClientPause final : public Fault {
 public:
  static constexpr std::string_view name = "client-pause";
  static constexpr std::string_view summary =
      "pauses clients between two operations, so that their leases and locks may expire";
  static constexpr std::array<OptionSpec, 0> options{};

  static FaultEffects effects(const FaultRecord& /*record*/) {
    return {.clients_only = true, .pauses_clients = true, .spares_servers = true};
  }

  static FaultUses uses(const FaultRecord& /*record*/) {
    return {.colour = "#80649c",
            .helper = FaultUses::Helper::always,
            .in_swarm = true,
            .swarm_target = "all"};
  }

  explicit ClientPause(const Options& /*given*/) {}

  std::vector<std::string> targets() const override { return client_targets(); }
  bool in_all() const override { return false; }  // The system under test does not suffer.

  Value inject(Arena& arena, const Order& order, Rng& rng, Deadline deadline) override {
    clients_ = pick_clients(arena, order.target, rng, deadline);
    for (const int client : clients_) arena.asker->pause(client, true);
    return hit_clients(clients_);
  }

  // A client that waits for an answer stops when it has it.
  Evidence verify(Arena& arena) override {
    const auto still = standing_still(arena);
    return {.holds = still > 0,
            .text = std::to_string(still) + " of " + std::to_string(clients_.size()) +
                    " clients are paused"};
  }

  void heal(Arena& arena, Deadline /*deadline*/) override {
    for (const int client : clients_) arena.asker->pause(client, false);
  }

  Evidence verify_healed(Arena& arena) override {
    const auto still = standing_still(arena);
    return {.holds = still == 0, .text = std::to_string(still) + " clients are paused"};
  }

 private:
  std::ptrdiff_t standing_still(const Arena& arena) const {
    return std::count_if(clients_.begin(), clients_.end(),
                         [&](int client) { return arena.asker->stands_still(client); });
  }

  std::vector<int> clients_;
};

const Register<Fault, ClientPause> client_pause_registered;

}  // namespace
}  // namespace clew
