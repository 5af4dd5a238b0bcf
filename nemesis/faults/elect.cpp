// elect: makes one node the leader, so that clients see what its replica holds.

#include <algorithm>
#include <array>

#include "harness/error.h"
#include "harness/fault_uses.h"
#include "harness/nemesis.h"
#include "nemesis/election.h"
#include "nemesis/parameters.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

class Elect final : public Fault {
 public:
  static constexpr std::string_view name = "elect";
  static constexpr std::string_view summary =
      "makes the target the leader, by a leadership transfer or by cutting links until it wins an "
      "election";
  static constexpr std::array<OptionSpec, 4> options{{
      {"responds-within", OptionSpec::Kind::duration, "",
       "wait at most this long for the node to respond before the election"},
      {"no-transfer", OptionSpec::Kind::flag, "",
       "cut links, even if the system can transfer its leadership"},
      {"once", OptionSpec::Kind::flag, "",
       "do not request a second transfer if the first one fails"},
      {"stale", OptionSpec::Kind::flag, "",
       "the target is behind and should lose: until the heal, the others reach only the target"},
  }};

  // It may cut any link, and the cut changes. Declaring no cut keeps the liveness checks from
  // assuming a connected majority.
  static FaultEffects effects(const FaultRecord& /*record*/) { return {}; }

  static FaultUses uses(const FaultRecord& record) {
    return {.colour = "#5b3aa8",
            .helper = FaultUses::Helper::unless_faults_are_named,
            .in_swarm = true,
            .in_sweep = true,
            .helper_min_nodes = 3,
            .sweep_tier = record.target == "subject" ? 1 : 2,
            .no_retry_flag = "once",
            .moves_leader = true};
  }

  explicit Elect(const Options& given)
      : responds_within_(duration_or_zero(given, "responds-within")),
        may_transfer_(!given.flag("no-transfer")),
        may_retry_(!given.flag("once")),
        is_stale_(given.flag("stale")) {}

  std::vector<std::string> targets() const override { return node_targets(); }
  bool in_all() const override { return false; }
  double inject_share() const override { return 1; }
  std::string why_not(const System& system, const std::string& /*kind*/) const override {
    return why_no_elections(system);
  }
  std::string why_not_on(std::size_t nodes) const override {
    return nodes < 2 ? "it needs at least 2 nodes" : "";
  }

  Value inject(Arena& arena, const Order& order, Rng& rng, Deadline deadline) override {
    deadline = std::max(deadline, Clock::now() + status_timeout);  // It may have begun late.
    // Only a replica of the group can lead it.
    const std::string target =
        order.target == "one" && !arena.group.empty() ? "follower" : order.target;
    election_ = {.node = arena.cluster.node(pick_one_node(arena, target, rng, deadline).name),
                 .owner = order.id,
                 .may_transfer = may_transfer_,
                 .may_retry = may_retry_};
    if (is_stale_) {
      election_.open_only_links_of_node(arena);
      return hit_nodes({election_.node});
    }
    if (responds_within_ > Nanos{0})
      await_status(arena, election_.node, std::min(deadline, Clock::now() + responds_within_));
    // Applied even if the node does not lead yet: the cluster was disturbed, and it may still win.
    obstacle_ = election_.hold(arena, deadline);
    return hit_nodes({election_.node});
  }

  Evidence verify(Arena& arena) override {
    const std::string& node = election_.node.name;
    if (is_stale_) return {.holds = true, .text = "only the links of " + node + " are open"};
    if (!claims_to_lead(arena, election_.node, Clock::now() + status_timeout))
      return {.text = node + " does not lead" + (obstacle_.empty() ? "" : ": " + obstacle_)};
    election_.end(arena);
    return {.holds = true, .text = node + " leads"};
  }

  void heal(Arena& arena, Deadline /*deadline*/) override { election_.end(arena); }

  Evidence verify_healed(Arena& /*arena*/) override {
    return {.holds = true, .text = "it keeps no link cut"};
  }

 private:
  static constexpr Nanos status_timeout = std::chrono::milliseconds(300);

  Nanos responds_within_;
  bool may_transfer_, may_retry_, is_stale_;
  Election election_;
  std::string obstacle_;
};

const Register<Fault, Elect> elect_registered;

}  // namespace
}  // namespace clew
