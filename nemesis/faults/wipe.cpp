// wipe: a node dies with its disk, and comes back empty under its old name.
//
// As its operator does it: the dead member is removed from the cluster, the node is added as a new
// one, and starts with nothing. What was acknowledged must be on the others, for a member is
// removed only by a majority that has it. Until then its data is kept, unread: so whatever else
// goes wrong meanwhile, no schedule loses the disks of a majority.

#include <signal.h>

#include <algorithm>
#include <array>
#include <thread>

#include "harness/error.h"
#include "harness/fault_uses.h"
#include "harness/nemesis.h"
#include "harness/roles.h"
#include "nemesis/members.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

constexpr auto wipe_patience = std::chrono::seconds(5);
constexpr auto joining_patience = std::chrono::seconds(5);
constexpr auto joining_look = std::chrono::milliseconds(50);

class Wipe final : public Fault {
 public:
  static constexpr std::string_view name = "wipe";
  static constexpr std::string_view summary =
      "kills a node and replaces it as an operator would: the member is removed, and then added "
      "again with an empty disk";
  static constexpr std::array<OptionSpec, 1> options{{
      verified_option,
  }};

  // If its removal was not seen to succeed, the node runs again as it was, and may be no member.
  static FaultEffects effects(const FaultRecord& record) {
    return {.stops_nodes = true,
            .restarts_servers = true,
            .may_crash_server = !record.error.empty(),
            .changes_membership = true};
  }

  static FaultUses uses(const FaultRecord& /*record*/) { return {.colour = "#7a3b1e"}; }

  explicit Wipe(const Options& /*given*/) {}

  std::vector<std::string> targets() const override { return {"one", "leader", "follower"}; }
  std::string why_not(const System& system, const std::string& /*kind*/) const override {
    return why_no_change(system, MemberChange::replace);
  }

  Value inject(Arena& arena, const Order& order, Rng& rng, Deadline deadline) override {
    if (store_nodes(arena.system, arena.cluster).size() < 3)
      throw HarnessError("it needs at least 3 nodes, so that the others can remove the member");
    // A node that is named may have died by itself.
    const auto fits = [&](Life life) {
      return is_alive(life) ||
             (are_nodes(order.target, {}) && !arena.downs->is_held(order.target, order.id));
    };
    const Node node = pick_nodes(arena, order.target, rng, deadline, fits).front();
    newcomer_ = Newcomer(arena, node, order.id, deadline);
    pid_ = arena.cluster.status(node).pid;
    arena.downs->take(node.name, order.id);
    arena.cluster.signal(node, SIGKILL);
    arena.cluster.await(node, Life::gone, std::min(deadline, Clock::now() + wipe_patience));
    return hit_nodes({node});
  }

  Evidence verify(Arena& arena) override {
    const ProcessStatus status = arena.cluster.status(newcomer_.node());
    return {.holds = status.pid == pid_ && status.life == Life::gone,
            .text = newcomer_.node().name + ": " +
                    (status.life == Life::gone ? status.ending : "its server is alive") +
                    ", as member " + newcomer_.old().id};
  }

  void heal(Arena& arena, Deadline deadline) override {
    if (newcomer_.old().id.empty()) return;
    newcomer_.remove(arena, deadline);
    newcomer_.join(arena, false, deadline);
    // The next one of this kind must not come before. Another fault may keep it from starting.
    const Deadline joined_by = std::min(deadline, Clock::now() + joining_patience);
    while (left(joined_by) > Nanos{0} && !newcomer_.is_member_again(arena).holds)
      std::this_thread::sleep_for(joining_look);
  }

  Evidence verify_healed(Arena& arena) override { return newcomer_.is_member_again(arena); }

 private:
  Newcomer newcomer_;
  pid_t pid_ = 0;
};

const Register<Fault, Wipe> wipe_registered;

}  // namespace
}  // namespace clew
