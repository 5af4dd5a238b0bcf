// mark: picks nodes, and does nothing to them. Later steps refer to them and to this moment, also
// before the fault that hits them has been applied.

#include <array>

#include "harness/fault_uses.h"
#include "harness/nemesis.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

class Mark final : public Fault {
 public:
  static constexpr std::string_view name = "mark";
  static constexpr std::string_view summary =
      "picks nodes and does nothing to them. Later steps of a schedule refer to them as hit:ID";
  static constexpr std::array<OptionSpec, 2> options{{
      {"observe", OptionSpec::Kind::flag, "",
       "with --rounds: record in moments.jsonl each kind of log line, file operation and message "
       "that occurs in the rest of the round"},
      {"window", OptionSpec::Kind::flag, "",
       "with --rounds: when this step ends, skip each step that still waits for an event after it"},
  }};

  static FaultEffects effects(const FaultRecord& /*record*/) {
    return {.clients_only = true, .observes_only = true, .spares_servers = true};
  }

  static FaultUses uses(const FaultRecord& /*record*/) {
    return {.colour = "#666d75", .is_marker = true};
  }

  explicit Mark(const Options& /*given*/) {}

  std::vector<std::string> targets() const override { return node_targets(); }
  bool in_all() const override { return false; }

  Value inject(Arena& arena, const Order& order, Rng& rng, Deadline deadline) override {
    return hit_nodes(pick_nodes(arena, order.target, rng, deadline, [](Life) { return true; }));
  }
  Evidence verify(Arena& /*arena*/) override { return {.holds = true, .text = "it has no effect"}; }
  void heal(Arena& /*arena*/, Deadline /*deadline*/) override {}
  Evidence verify_healed(Arena& arena) override { return verify(arena); }
};

const Register<Fault, Mark> mark_registered;

}  // namespace
}  // namespace clew
