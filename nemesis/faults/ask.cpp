// ask: a client reads at chosen nodes, at a chosen moment.
//
// Breaks nothing: with a trigger it is how a schedule says "read from the old
// leader at the new leader's first ack". The key is that of the operation whose
// acknowledgement set it off. What the nodes answer is recorded and judged like
// any other operation.

#include <algorithm>
#include <array>
#include <atomic>
#include <thread>

#include "harness/error.h"
#include "harness/fault_uses.h"
#include "harness/nemesis.h"
#include "harness/records/key_kinds.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

class Ask final : public Fault {
 public:
  static constexpr std::string_view name = "ask";
  static constexpr std::string_view summary =
      "makes a client send an operation to each target node, and records it in the history. It "
      "disturbs no server";
  static constexpr std::array<OptionSpec, 3> options{{
      {"f", OptionSpec::Kind::text, "read", "the operation to send"},
      {"key", OptionSpec::Kind::text, "",
       "the key of the operation; default: the key of the acknowledged operation that triggered "
       "this step"},
      {"times", OptionSpec::Kind::number, "1",
       "how many times the operation is sent to each node, one after the other"},
  }};

  static FaultEffects effects(const FaultRecord& /*record*/) {
    return {.clients_only = true, .observes_only = true, .spares_servers = true};
  }

  static FaultUses uses(const FaultRecord& /*record*/) {
    return {
        .colour = "#6e7781", .helper = FaultUses::Helper::always, .helper_needs_registers = true};
  }

  explicit Ask(const Options& given)
      : f_(given.text("f")), key_(given.text("key")), times_(given.number("times")) {
    if (times_ < 1 || times_ > 1000) throw UsageError("times: must be between 1 and 1000");
  }

  std::vector<std::string> targets() const override { return node_targets(); }
  bool in_all() const override { return false; }
  bool asks_clients() const override { return true; }

  Value inject(Arena& arena, const Order& order, Rng& rng, Deadline deadline) override {
    if (arena.asker == nullptr) throw HarnessError("there are no clients to send it through");
    // A directory cannot be read as one key.
    const std::string acked = kind_of_key(order.key) == KeyKind::directory ? "k0" : order.key;
    const std::string key = key_.empty() ? acked : key_;
    if (key.empty()) throw HarnessError("which key? give one, or let an ack set it off");
    const std::vector<Node> nodes =
        with_clients(arena, pick_nodes(arena, order.target, rng, deadline));
    for (const Node& node : nodes)  // One that does not answer delays no other.
      asking_.emplace_back([this, asker = arena.asker, node, key](const std::stop_token& stop) {
        for (std::int64_t i = 0; i < times_ && !stop.stop_requested(); ++i) {
          ++events_[static_cast<std::size_t>(Kind::invoke)];
          ++events_[static_cast<std::size_t>(asker->ask(node, {.f = f_, .key = key}).kind)];
        }
      });
    return hit_nodes(nodes);
  }

  // The request is the effect: a schedule may hold back the response beyond this step.
  Evidence verify(Arena& /*arena*/) override {
    return {.holds = count(Kind::invoke) > 0, .text = tally()};
  }
  void heal(Arena& /*arena*/, Deadline /*deadline*/) override { asking_.clear(); }
  Evidence verify_healed(Arena& /*arena*/) override { return {.holds = true, .text = tally()}; }

 private:
  int count(Kind kind) const { return events_[static_cast<std::size_t>(kind)]; }
  std::string tally() const {
    return std::to_string(count(Kind::invoke)) + " invoked, " + std::to_string(count(Kind::ok)) +
           " completed, " + std::to_string(count(Kind::fail)) + " refused, " +
           std::to_string(count(Kind::info)) + " without a response";
  }

  std::string f_, key_;
  std::int64_t times_;
  std::array<std::atomic<int>, 4> events_{};  // By Kind.
  std::vector<std::jthread> asking_;          // Last: they end before the rest goes.
};

const Register<Fault, Ask> ask_registered;

}  // namespace
}  // namespace clew
