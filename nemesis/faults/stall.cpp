// stall: one thread of a server stops at a system call, and all its others go on.
//
// A pause stops a whole process, so nothing in it can overtake anything else. Here timers fire and
// messages arrive while one thread is in the middle of its work, as on a busy or swapping machine.

#include <array>

#include "harness/capabilities/simulated_faults.h"
#include "harness/error.h"
#include "harness/nemesis.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

class Stall final : public Fault {
 public:
  static constexpr std::string_view name = "stall";
  static constexpr std::string_view summary =
      "holds one thread of a server at a system call; needs --cluster sim";
  static constexpr std::array<OptionSpec, 1> options{{
      {"skip", OptionSpec::Kind::number, "0", "system calls of the node that pass before that one"},
  }};

  // The thread may hold a lock that all others need.
  static FaultEffects effects(const FaultRecord& /*record*/) {
    return {.stops_nodes = true, .freezes = true, .intermittent = true};
  }

  explicit Stall(const Options& given) : skip_(given.number("skip")) {
    if (skip_ < 0 || skip_ > 1'000'000) throw UsageError("skip: must be between 0 and 1000000");
  }

  std::vector<Need> needs() const override { return {Need::stall_threads}; }
  std::vector<std::string> targets() const override { return node_targets(); }
  bool in_all() const override { return false; }

  Parameters draw(const std::string& /*kind*/, double /*strength*/, Rng& rng) const override {
    return {{"skip", std::to_string(rng.below(40))}};
  }

  Value inject(Arena& arena, const Order& order, Rng& rng, Deadline deadline) override {
    id_ = order.id;
    nodes_ = pick_nodes(arena, order.target, rng, deadline,
                        [](Life life) { return life == Life::running; });
    for (const Node& node : nodes_)
      threads_of(arena, node).stall_thread(id_, static_cast<int>(skip_));
    return hit_nodes(nodes_);
  }

  Evidence verify(Arena& arena) override {
    Evidence evidence{.holds = !nodes_.empty()};
    for (const Node& node : nodes_) {
      const std::string thread = threads_of(arena, node).stalled_thread(id_);
      evidence.holds = evidence.holds && !thread.empty();
      evidence.add(node.name + (thread.empty() ? " made too few system calls" : ": " + thread));
    }
    return evidence;
  }

  void heal(Arena& arena, Deadline /*deadline*/) override {
    for (const Node& node : nodes_) threads_of(arena, node).release_thread(id_);
  }

  Evidence verify_healed(Arena& arena) override {
    for (const Node& node : nodes_)
      if (!threads_of(arena, node).stalled_thread(id_).empty())
        return {.text = "a thread of " + node.name + " is still held"};
    return {.holds = true, .text = "it holds no thread"};
  }

 private:
  static StallsThreads& threads_of(const Arena& arena, const Node& node) {
    auto* machine = dynamic_cast<StallsThreads*>(&arena.cluster.machine(node));
    if (machine == nullptr) throw EnvironmentError("no thread can be stalled on this cluster");
    return *machine;
  }

  const std::int64_t skip_;
  std::string id_;
  std::vector<Node> nodes_;
};

const Register<Fault, Stall> stall_registered;

}  // namespace
}  // namespace clew
