// defragment: nodes write their data anew to give unused room back, once or over and over.
//
// No fault but upkeep. A node may stand still meanwhile, and whoever is killed in the middle of it
// has two files.

#include <array>

#include "harness/error.h"
#include "harness/fault_uses.h"
#include "harness/nemesis.h"
#include "nemesis/parameters.h"
#include "nemesis/repeated.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

constexpr Nanos shortest_pause = std::chrono::milliseconds(10);
constexpr auto defragment_patience = std::chrono::seconds(5);

class Defragment final : public Fault {
 public:
  static constexpr std::string_view name = "defragment";
  static constexpr std::string_view summary =
      "makes nodes rewrite their data files to free unused space";
  static constexpr std::array<OptionSpec, 1> options{{
      {"every", OptionSpec::Kind::duration, "",
       "repeat the request at this interval until the heal"},
  }};

  static FaultUses uses(const FaultRecord& /*record*/) {
    return {.colour = "#56718f", .maintains = 1};
  }

  explicit Defragment(const Options& given)
      : every_(duration_of_at_least(given, "every", shortest_pause)) {}

  std::vector<std::string> targets() const override { return node_targets(); }
  std::string why_not(const System& system, const std::string& /*kind*/) const override {
    const auto* upkeep = dynamic_cast<const HasUpkeep*>(&system);
    return upkeep != nullptr && upkeep->can_defragment() ? "" : "it has no manual defragmentation";
  }
  Parameters draw(const std::string& /*kind*/, double strength, Rng& rng) const override {
    const auto slowest = static_cast<std::int64_t>(200 + 1800 * (1 - strength));
    return {{"every", std::to_string(rng.between(100, slowest)) + "ms"}};
  }

  Value inject(Arena& arena, const Order& order, Rng& rng, Deadline deadline) override {
    const std::vector<Node> nodes = pick_serving_nodes(arena, order.target, rng, deadline);
    rounds_.begin(nodes, every_, [arena](const Node& node) {
      const Upkeep done = dynamic_cast<HasUpkeep&>(arena.system)
                              .defragment(arena.cluster, node, Clock::now() + defragment_patience);
      if (!done.error.empty()) throw HarnessError(done.error);
      return done.told;
    });
    return hit_nodes(nodes);
  }
  Evidence verify(Arena& /*arena*/) override { return rounds_.evidence(); }
  void heal(Arena& /*arena*/, Deadline /*deadline*/) override { rounds_.end(); }
  Evidence verify_healed(Arena& /*arena*/) override {
    return {.holds = true, .text = "defragmentation has stopped"};
  }

 private:
  const Nanos every_;
  Repeated rounds_;
};

const Register<Fault, Defragment> defragment_registered;

}  // namespace
}  // namespace clew
