// power-loss: nodes go dark, and what they had not fsynced is gone.
//
// It comes when it hurts: the victims' fsyncs do not end until each disk has something
// that is not synced. An fsync of the lab takes microseconds; without that hardly any
// loss would hit one. Then the links go dead, clients' too: a process that is killed
// says goodbye by closing its connections, a machine without power does not. Then
// SIGKILL, then the connections and the disk forget. Healing starts the servers again and brings
// the links back. With `kept` a share of what was not fsynced survives, sector by sector: torn
// writes. Only scenarios draw that: a system that never fsyncs would hardly ever start again.

#include <signal.h>

#include <algorithm>
#include <array>

#include "harness/capabilities/machine_model.h"
#include "harness/capabilities/private_tmp.h"
#include "harness/error.h"
#include "harness/fault_uses.h"
#include "harness/nemesis.h"
#include "harness/util/polling.h"
#include "nemesis/servers.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

constexpr auto going_dark_patience = std::chrono::seconds(5);
constexpr auto pending_patience = std::chrono::milliseconds(500);
constexpr auto fsync_patience = std::chrono::milliseconds(20);  // Of what was written.
// An idle victim must not delay the loss until the next election.
constexpr auto wait_for_other_victims = std::chrono::milliseconds(80);
constexpr auto look_every = std::chrono::milliseconds(1);

// The services of a node share its disk, so none may run on while that is rolled back.
std::vector<Node> machines_of(const Cluster& cluster, const std::vector<Node>& picked) {
  std::vector<Node> machines;
  for (const Node& it : picked)
    if (std::ranges::count(machines, it.id, &Node::id) == 0)
      machines.push_back(cluster.node(it.name));
  return machines;
}

class PowerLoss final : public Fault {
 public:
  static constexpr std::string_view name = "power-loss";
  static constexpr std::string_view summary =
      "cuts the power of nodes: their servers die without closing connections, and data that was "
      "not fsynced is lost. The heal restarts them";
  static constexpr std::array<OptionSpec, 1> options{{
      {"kept", OptionSpec::Kind::text, "0",
       "the fraction of unsynced sectors that survives; a value between 0 and 1 gives torn writes"},
  }};

  static FaultEffects effects(const FaultRecord& /*record*/) {
    return {.stops_nodes = true,
            .restarts_servers = true,
            .loses_unsynced_writes = true,
            .without_lossy_disks = "kill"};
  }

  static FaultUses uses(const FaultRecord& /*record*/) {
    return {.colour = "#4a5561",
            .deposes = 1,
            .crashes = 3,
            .sweep_tier = 2,
            .variations = {{"kept", "0.5", 0.6}},
            .leaves_connections_open = true};
  }

  explicit PowerLoss(const Options& given) {
    const auto kept = given.real("kept");
    if (!kept || !(*kept >= 0 && *kept <= 1))
      throw UsageError("kept: '" + given.text("kept") + "' is not between 0 and 1");
    kept_ = *kept;
  }

  std::vector<std::string> targets() const override { return node_targets(); }
  std::vector<Need> needs() const override { return {Need::lossy_disks}; }

  Value inject(Arena& arena, const Order& order, Rng& rng, Deadline deadline) override {
    id_ = order.id;
    const std::vector<Node> nodes =
        machines_of(arena.cluster, pick_nodes(arena, order.target, rng, deadline, is_alive));
    for (const Node& node : nodes)
      if (arena.cluster.disk(node) == nullptr)
        throw EnvironmentError("the disk of " + node.name + " cannot lose anything");
    for (const Node& node : nodes) arena.downs->take(node.name, id_);
    for (const Node& node : nodes) victims_.push_back({node, arena.cluster.status(node).pid});
    await_unsynced(arena, std::min(deadline, Clock::now() + pending_patience));
    go_dark(arena, nodes);
    for (const Node& node : nodes) arena.cluster.signal(node, SIGKILL);
    for (Victim& victim : victims_) {
      if (!arena.cluster.await(victim.node, Life::gone, Clock::now() + going_dark_patience))
        throw HarnessError(victim.node.name + " did not die");
      if (auto* cluster = dynamic_cast<ForgetsConnections*>(&arena.cluster))
        cluster->forget_connections(victim.node);
      Disk& disk = *arena.cluster.disk(victim.node);
      victim.lost_files = disk.lose(kept_, rng.next()).lost_files;
      if (auto* tmp = dynamic_cast<HasPrivateTmp*>(&arena.cluster))
        for (const std::string& entry : notable_in_tmp(tmp->lose_tmp(victim.node)))
          victim.lost_files += (victim.lost_files.empty() ? "/tmp/" : ", /tmp/") + entry;
    }
    return hit_nodes(nodes);
  }

  Evidence verify(Arena& arena) override {
    Evidence evidence{.holds = !victims_.empty()};
    for (const Victim& victim : victims_) {
      const ProcessStatus status = arena.cluster.status(victim.node);
      evidence.holds = evidence.holds && status.pid == victim.pid && status.life == Life::gone;
      evidence.add(victim.node.name + ": " + (status.pid == victim.pid ? status.ending : "runs") +
                   (victim.in_fsync ? " in the middle of an fsync" : "") + ", " +
                   (victim.lost_files.empty() ? "nothing lost" : "lost " + victim.lost_files));
    }
    return evidence;
  }

  // Every server that is gone, not only our victims: one that found its own log too
  // short gives up at once, and may get on with other neighbours the next time.
  void heal(Arena& arena, Deadline /*deadline*/) override {
    for (const Victim& victim : victims_) arena.cluster.disk(victim.node)->hold_fsyncs(Nanos{0});
    arena.downs->let_go(id_);
    // Links first: a server that dials into a dead one waits a second for TCP to try again.
    if (Network* network = arena.cluster.network()) network->remove(id_);
    for (const Node& node : arena.cluster.nodes()) start_unless_held(arena, node, id_);
  }

  Evidence verify_healed(Arena& arena) override {
    Evidence evidence{.holds = true};
    for (const Victim& victim : victims_) {
      const ProcessStatus status = arena.cluster.status(victim.node);
      const bool held = arena.downs->is_held(victim.node.name, id_);
      const bool back = status.pid != victim.pid && is_alive(status.life);
      evidence.holds = evidence.holds && (back || held);
      evidence.add(victim.node.name + (back   ? ": process " + std::to_string(status.pid) + " runs"
                                       : held ? " is kept down by another fault"
                                              : " is down: " + status.ending));
    }
    return evidence;
  }

 private:
  struct Victim {
    Node node;
    pid_t pid;
    bool in_fsync = false;
    std::string lost_files{};
  };

  // Where nobody writes the power goes all the same.
  void await_unsynced(Arena& arena, Deadline deadline) {
    for (const Victim& victim : victims_)
      arena.cluster.disk(victim.node)->hold_fsyncs(left(deadline) + going_dark_patience);
    const Deadline began = Clock::now(), no_fsync_comes = began + fsync_patience;
    const std::stop_source nobody;
    bool all = false;
    do {
      all = true;
      for (Victim& victim : victims_) {
        const DiskCounts counts = arena.cluster.disk(victim.node)->counts();
        const bool unsynced = counts.unsynced_pages > 0;
        victim.in_fsync = (unsynced || counts.unsynced_names > 0) && counts.waiting_fsyncs > 0;
        const bool ready = victim.in_fsync || (unsynced && Clock::now() > no_fsync_comes);
        if (ready) deadline = std::min(deadline, Clock::now() + wait_for_other_victims);
        all = all && ready;
      }
    } while (!all && Clock::now() < deadline &&
             sleep_for(poll_pause(look_every, Clock::now() - began), nobody.get_token()));
  }

  void go_dark(Arena& arena, const std::vector<Node>& nodes) const {
    Network* network = arena.cluster.network();
    if (network == nullptr) return;
    LinkMatrix links(static_cast<int>(arena.cluster.nodes().size()));
    for (const Node& node : nodes)
      for (int other = 0; other <= links.nodes(); ++other)
        if (other != node.id) links.at(node.id, other).hole = links.at(other, node.id).hole = true;
    network->overlay(id_, links);
  }

  double kept_ = 0;
  std::string id_;
  std::vector<Victim> victims_;
};

const Register<Fault, PowerLoss> power_loss_registered;

}  // namespace
}  // namespace clew
