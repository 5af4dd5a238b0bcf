// damage: a server is stopped, one of its files gets wrong bits, and it is started again.
//
// As after a bad sector, or a copy that went wrong. A system with checksums gives up
// or repairs itself; one without serves what nobody wrote. Healing puts a file right
// that the server did not touch, since it gave up; one that lives with the damage is
// left to live with it. Only in schedules, and when asked for: few systems promise
// anything here.

#include <signal.h>

#include <array>
#include <optional>

#include "harness/error.h"
#include "harness/fault_uses.h"
#include "harness/nemesis.h"
#include "harness/regex.h"
#include "nemesis/parameters.h"
#include "nemesis/servers.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

constexpr auto exit_patience = std::chrono::seconds(5);

class DamageFault final : public Fault {
 public:
  static constexpr std::string_view name = "damage";
  static constexpr std::string_view summary =
      "stops a server, flips bits in one of its files, and starts it again";
  static constexpr std::array<OptionSpec, 2> options{{
      {"file", OptionSpec::Kind::text, ".",
       "a regular expression for the path of the file within the data folder"},
      {"share", OptionSpec::Kind::text, "0.01",
       "the fraction of the file's pages that get a flipped bit; at least one page does"},
  }};

  static FaultEffects effects(const FaultRecord& /*record*/) {
    return {.restarts_servers = true, .corrupts_data = true};
  }

  static FaultUses uses(const FaultRecord& /*record*/) { return {.colour = "#d12c1f"}; }

  explicit DamageFault(const Options& given) : share_(share_of(given)), which_(given.text("file")) {
    (void)Regex(which_, "file");  // Told before anything is started.
  }

  std::vector<std::string> targets() const override { return node_targets(); }
  bool in_all() const override { return false; }
  std::vector<Need> needs() const override { return {Need::damage_files}; }

  Value inject(Arena& arena, const Order& order, Rng& rng, Deadline deadline) override {
    id_ = order.id;
    const std::vector<Node> nodes = pick_nodes(arena, order.target, rng, deadline, is_alive);
    for (const Node& node : nodes) arena.downs->take(node.name, id_);
    for (const Node& node : nodes) victims_.push_back({node, arena.cluster.status(node).pid});
    for (const Node& node : nodes) arena.cluster.signal(node, SIGKILL);
    for (Victim& victim : victims_) {
      if (!arena.cluster.await(victim.node, Life::gone, Clock::now() + exit_patience))
        throw HarnessError(victim.node.name + " did not die");
      victim.damage = arena.cluster.machine(victim.node).damage(which_, share_, rng.next());
    }
    arena.downs->let_go(id_);
    for (const Node& node : nodes) start_unless_held(arena, node, id_);
    return hit_nodes(nodes);
  }

  Evidence verify(Arena& arena) override {
    Evidence evidence{.holds = !victims_.empty()};
    for (const Victim& victim : victims_) {
      const ProcessStatus status = arena.cluster.status(victim.node);
      const bool again = status.pid != victim.pid;
      evidence.holds = evidence.holds && victim.damage && again;
      evidence.add(victim.node.name + ": " +
                   (victim.damage ? victim.damage->text : "no wrong bits") +
                   (!again                  ? ", not started again"
                    : is_alive(status.life) ? ", its server runs"
                                            : ", its server " + status.ending));
    }
    return evidence;
  }

  void heal(Arena& arena, Deadline /*deadline*/) override {
    arena.downs->let_go(id_);
    for (Victim& victim : victims_) {
      const bool gave_up = !is_alive(arena.cluster.status(victim.node).life);
      if (victim.damage && gave_up && !victim.mended)
        victim.mended = arena.cluster.machine(victim.node).mend(*victim.damage);
      start_unless_held(arena, victim.node, id_);
    }
  }

  Evidence verify_healed(Arena& arena) override {
    Evidence evidence{.holds = true};
    for (const Victim& victim : victims_) {
      const ProcessStatus status = arena.cluster.status(victim.node);
      const bool well = is_alive(status.life) || arena.downs->is_held(victim.node.name, id_);
      evidence.holds = evidence.holds && well;
      evidence.add(
          victim.node.name +
          (victim.mended ? ": the file is right again" : ": its server had changed the file") +
          (well ? "" : ", it is down: " + status.ending));
    }
    return evidence;
  }

 private:
  struct Victim {
    Node node;
    pid_t pid;
    std::optional<Machine::Damage> damage{};
    bool mended = false;
  };

  const double share_;
  const std::string which_;
  std::string id_;
  std::vector<Victim> victims_;
};

const Register<Fault, DamageFault> damage_fault_registered;

}  // namespace
}  // namespace clew
