// compact: the system forgets old versions of its values while it is used, once or over and over.
//
// No fault but upkeep, as every operator has it done; what goes wrong in the middle of it, or in
// those who still needed what is forgotten, has been a bug of many stores.

#include <array>

#include "harness/error.h"
#include "harness/fault_uses.h"
#include "harness/nemesis.h"
#include "nemesis/parameters.h"
#include "nemesis/repeated.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

constexpr Nanos shortest_round = std::chrono::milliseconds(10);
constexpr auto compact_patience = std::chrono::seconds(2);

class Compact final : public Fault {
 public:
  static constexpr std::string_view name = "compact";
  static constexpr std::string_view summary =
      "requests a compaction, in which the store discards old revisions or log entries";
  static constexpr std::array<OptionSpec, 2> options{{
      {"every", OptionSpec::Kind::duration, "",
       "repeat the request at this interval until the heal"},
      {"keep", OptionSpec::Kind::number, "0", "the number of latest revisions to keep"},
  }};

  static FaultEffects effects(const FaultRecord& /*record*/) { return {.compacts = true}; }

  static FaultUses uses(const FaultRecord& /*record*/) {
    return {.colour = "#6b705c", .maintains = 2};
  }

  explicit Compact(const Options& given)
      : every_(duration_of_at_least(given, "every", shortest_round)), keep_(given.number("keep")) {
    if (keep_ < 0) throw UsageError("keep: must not be negative");
  }

  std::vector<std::string> targets() const override { return {"one", "leader", "follower"}; }
  std::string why_not(const System& system, const std::string& /*kind*/) const override {
    const auto* upkeep = dynamic_cast<const HasUpkeep*>(&system);
    return upkeep != nullptr && upkeep->can_compact() ? "" : "it has no manual compaction";
  }
  Parameters draw(const std::string& /*kind*/, double strength, Rng& rng) const override {
    const auto slowest = static_cast<std::int64_t>(100 + 900 * (1 - strength));
    return {{"every", std::to_string(rng.between(50, slowest)) + "ms"},
            {"keep", rng.chance(0.5) ? "0" : std::to_string(rng.between(1, 200))}};
  }

  Value inject(Arena& arena, const Order& order, Rng& rng, Deadline deadline) override {
    const std::vector<Node> via = pick_serving_nodes(arena, order.target, rng, deadline);
    rounds_.begin(via, every_, [this, arena](const Node& node) {
      const Upkeep done = dynamic_cast<HasUpkeep&>(arena.system)
                              .compact(arena.cluster, node, keep_, Clock::now() + compact_patience);
      if (!done.error.empty()) throw HarnessError(done.error);
      return done.told;
    });
    return hit_nodes(via);
  }
  Evidence verify(Arena& /*arena*/) override { return rounds_.evidence(); }
  void heal(Arena& /*arena*/, Deadline /*deadline*/) override { rounds_.end(); }
  Evidence verify_healed(Arena& /*arena*/) override {
    return {.holds = true, .text = "compaction has stopped"};
  }

 private:
  const Nanos every_;
  const std::int64_t keep_;
  Repeated rounds_;
};

const Register<Fault, Compact> compact_registered;

}  // namespace
}  // namespace clew
