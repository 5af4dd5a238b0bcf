// large-values: the next value that each of some clients writes is as large as the system takes.
//
// A log of such entries fits into no single message, so there is a moment at which a follower has
// some of it and not the rest. Only in schedules, and when asked for.

#include <algorithm>
#include <array>

#include "harness/fault_uses.h"
#include "harness/nemesis.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

class LargeValues final : public Fault {
 public:
  static constexpr std::string_view name = "large-values";
  static constexpr std::string_view summary =
      "makes some clients each write one value of the largest size that the system accepts";
  static constexpr std::array<OptionSpec, 0> options{};

  static FaultEffects effects(const FaultRecord& /*record*/) {
    return {.clients_only = true, .writes_large_values = true};
  }

  static FaultUses uses(const FaultRecord& /*record*/) {
    return {.colour = "#8f5f6d", .helper = FaultUses::Helper::always, .loads = 1};
  }

  explicit LargeValues(const Options& /*given*/) {}

  std::vector<std::string> targets() const override { return client_targets(); }
  bool in_all() const override { return false; }  // Nothing is broken.
  std::string why_not(const System& system, const std::string& /*kind*/) const override {
    return system.largest_value() > 0 ? "" : "it takes no large values";
  }

  Value inject(Arena& arena, const Order& order, Rng& rng, Deadline deadline) override {
    clients_ = pick_clients(arena, order.target, rng, deadline);
    for (const int client : clients_) arena.asker->want_large_value(client, true);
    return hit_clients(clients_);
  }

  Evidence verify(Arena& arena) override {
    const auto written = std::ssize(clients_) - still_to_write(arena);
    return {.holds = written > 0,
            .text = std::to_string(written) + " of " + std::to_string(clients_.size()) +
                    " clients sent a large value"};
  }

  void heal(Arena& arena, Deadline /*deadline*/) override {
    for (const int client : clients_) arena.asker->want_large_value(client, false);
  }

  Evidence verify_healed(Arena& arena) override {
    const auto left = still_to_write(arena);
    return {.holds = left == 0, .text = std::to_string(left) + " clients are still to send one"};
  }

 private:
  std::ptrdiff_t still_to_write(const Arena& arena) const {
    return std::count_if(clients_.begin(), clients_.end(),
                         [&](int client) { return arena.asker->owes_large_value(client); });
  }

  std::vector<int> clients_;
};

const Register<Fault, LargeValues> large_values_registered;

}  // namespace
}  // namespace clew
