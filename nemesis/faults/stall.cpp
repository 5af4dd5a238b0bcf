// stall: one thread of a server stops at a system call, or one goroutine at a place in the code,
// and all others go on.
//
// A pause stops a whole process, so nothing in it can overtake anything else. Here timers fire and
// messages arrive while one thread is in the middle of its work, as on a busy or swapping machine.

#include <array>
#include <thread>

#include "harness/capabilities/code_stalls.h"
#include "harness/capabilities/simulated_faults.h"
#include "harness/error.h"
#include "harness/fault_uses.h"
#include "harness/nemesis.h"
#include "nemesis/parameters.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

class Stall final : public Fault, public HitsLater {
 public:
  static constexpr std::string_view name = "stall";
  static constexpr std::string_view summary =
      "stops one thread of a server at a system call or at a place in its code, while its other "
      "threads run. It needs --cluster sim";
  static constexpr std::array<OptionSpec, 6> options{{
      {"skip", OptionSpec::Kind::number, "0",
       "let this many system calls of the node pass, and stop the thread that makes the next one"},
      {place_parameter, OptionSpec::Kind::text, "",
       "stall in this function, or in a Go server at a line such as cache.go:53"},
      {"slices", OptionSpec::Kind::number, "0",
       "instead of a place: divide the functions of a Go server into this many groups, and stall "
       "at the synchronization operations, such as locks, of one group"},
      {"slice", OptionSpec::Kind::number, "0",
       "with slices: the number of the group, from 0. A number beyond the last group divides the "
       "functions differently"},
      {"each", OptionSpec::Kind::duration, "",
       "stall each time that the place is reached, for at most this long; default: stall once, "
       "until the heal"},
      {"rare", OptionSpec::Kind::duration, "",
       "first watch the server for this long, and then stall only at places that it did not reach"},
  }};

  // The thread may hold a lock that all others need.
  static FaultEffects effects(const FaultRecord& /*record*/) {
    return {.stops_nodes = true, .freezes = true, .intermittent = true};
  }

  static FaultUses uses(const FaultRecord& /*record*/) {
    return {.colour = "#0f6d80", .in_searches = true, .slows = 1};
  }

  explicit Stall(const Options& given) : skip_(given.number("skip")), in_code_(request_of(given)) {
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
    if (in_code_) return inject_in_code(arena, order, rng, deadline, *in_code_);
    nodes_ = pick_nodes(arena, order.target, rng, deadline,
                        [](Life life) { return life == Life::running; });
    for (const Node& node : nodes_)
      threads_of(arena, node).stall_thread(id_, static_cast<int>(skip_));
    return hit_nodes(nodes_);
  }

  Evidence verify(Arena& arena) override {
    if (in_code_) return verify_in_code(arena);
    Evidence evidence{.holds = !nodes_.empty()};
    for (const Node& node : nodes_) {
      const std::string thread = threads_of(arena, node).stalled_thread(id_);
      evidence.holds = evidence.holds && !thread.empty();
      evidence.add(node.name + (thread.empty() ? " made too few system calls" : ": " + thread));
    }
    return evidence;
  }

  void heal(Arena& arena, Deadline /*deadline*/) override {
    if (in_code_) return heal_in_code(arena);
    for (const Node& node : nodes_) threads_of(arena, node).release_thread(id_);
  }

  Evidence verify_healed(Arena& arena) override {
    for (const Node& node : nodes_)
      if (in_code_ ? code_of(arena, node).code_stalls(id_).is_standing
                   : !threads_of(arena, node).stalled_thread(id_).empty())
        return {.text = "a thread of " + node.name + " is still held"};
    return {.holds = true, .text = "it holds no thread"};
  }

  bool hits_later() const override { return in_code_.has_value(); }
  Value hit_so_far() const override { return hit_; }

 private:
  static std::optional<StallRequest> request_of(const Options& given) {
    const std::string places = given.text(place_parameter);
    const std::int64_t slice = given.number("slice"), slices = given.number("slices");
    if (slice < 0 || slices < 0) throw UsageError("slice and slices must not be negative");
    if (slices > 0 && !places.empty()) throw UsageError("give either place or slices");
    StallRequest request{
        .slice = static_cast<std::uint64_t>(slice),
        .slices = static_cast<std::uint64_t>(slices),
        .longest = duration_of_at_least(given, "each", std::chrono::milliseconds(1)),
        .rare = duration_or_zero(given, "rare")};
    if (!places.empty()) request.places = split_by(places, place_separator);
    if (slices > 0 || !places.empty()) return request;
    if (slice > 0 || request.longest + request.rare > Nanos{0})
      throw UsageError("each, rare and slice need a place or slices");
    return std::nullopt;
  }

  // A node that is down stalls once it has started.
  Value inject_in_code(Arena& arena, const Order& order, Rng& rng, Deadline deadline,
                       StallRequest request) {
    nodes_ = pick_nodes(arena, order.target, rng, deadline, [](Life /*life*/) { return true; });
    for (const Node& node : nodes_) {
      request.seed = rng.next();
      if (const std::string why = code_of(arena, node).stall_in_code(id_, request); !why.empty())
        throw HarnessError(why);
    }
    return hit_nodes(nodes_);
  }

  Evidence verify_in_code(Arena& arena) {
    Evidence evidence;
    Value::List nodes, stalls;
    for (const Node& node : nodes_) {
      StallProgress progress = code_of(arena, node).code_stalls(id_);
      if (progress.latest.empty()) continue;
      nodes.emplace_back(node.name);
      for (CodeStall& stall : progress.latest) {
        stall.node = node.name;
        stalls.push_back(stall.to_value());
      }
      evidence.add(
          node.name + " stalled " +
          (progress.count == 1 ? "at " : std::to_string(progress.count) + " times, last at ") +
          progress.latest.back().place);
    }
    if (nodes.empty()) return {.text = "no server came to such a place"};
    hit_ = Value::object({{"nodes", nodes}, {stalls_member, stalls}});
    evidence.holds = true;
    return evidence;
  }

  // A goroutine takes a moment to wake, unless another fault has paused its process.
  void heal_in_code(Arena& arena) {
    const Deadline awake_by = Clock::now() + std::chrono::milliseconds(100);
    for (const Node& node : nodes_) code_of(arena, node).end_code_stalls(id_);
    while (!verify_healed(arena).holds && Clock::now() < awake_by)
      std::this_thread::sleep_for(std::chrono::milliseconds(10));
    verify_in_code(arena);  // For the whole length of the last stalls.
  }

  static StallsInCode& code_of(const Arena& arena, const Node& node) {
    return dynamic_cast<StallsInCode&>(threads_of(arena, node));
  }

  static StallsThreads& threads_of(const Arena& arena, const Node& node) {
    auto* machine = dynamic_cast<StallsThreads*>(&arena.cluster.machine(node));
    if (machine == nullptr) throw EnvironmentError("no thread can be stalled on this cluster");
    return *machine;
  }

  const std::int64_t skip_;
  const std::optional<StallRequest> in_code_;
  Value hit_;
  std::string id_;
  std::vector<Node> nodes_;
};

const Register<Fault, Stall> stall_registered;

}  // namespace
}  // namespace clew
