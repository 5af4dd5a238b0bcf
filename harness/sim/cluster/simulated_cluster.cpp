#include "harness/sim/cluster/simulated_cluster.h"

#include <map>
#include <mutex>
#include <thread>

#include "harness/capabilities/keepalives.h"
#include "harness/capabilities/log_announcements.h"
#include "harness/capabilities/machine_model.h"
#include "harness/capabilities/private_tmp.h"
#include "harness/net/dial.h"
#include "harness/node/identity.h"
#include "harness/sim/cluster/bell.h"
#include "harness/sim/cluster/simulated_machine.h"
#include "harness/sim/cluster/simulated_network.h"
#include "harness/sim/cluster/stream_tap.h"
#include "harness/sim/file_view.h"
#include "harness/sim/kernel/kernel.h"
#include "harness/sim/nodes.h"
#include "harness/sim/remote_call.h"
#include "harness/util/check.h"

namespace clew {

inline auto members(Untested& it) { return std::tie(it.what, it.why, it.enable, it.code); }

}  // namespace clew

namespace clew::sim {
namespace {

constexpr Nanos interrupt_poll = std::chrono::milliseconds(500);

// The moment is recorded, so that a replay is interrupted at the same one.
bool is_interrupted() {
  return in_supervisor([](Call& call) {
    Kernel& kernel = call.kernel;
    if (!kernel.interrupt_at && kernel.wants_interrupt()) kernel.interrupt_at = kernel.timers.now();
    return kernel.timers.now() >= kernel.interrupt_at.value_or(forever);
  });
}

class ClusterInSimulation final : public SimulatedCluster,
                                  public AnnouncesLogs,
                                  public ForgetsConnections,
                                  public SendsKeepalives,
                                  public HasHandicaps,
                                  public HasPrivateTmp,
                                  public ListsUnmodelled {
 public:
  ClusterInSimulation(int nodes, bool lossy_disks) : network_(nodes) {
    CLEW_CHECK(nodes <= most_nodes);
    for (int id = 1; id <= nodes; ++id) nodes_.push_back(simulated_node(id));
    for (const Node& node : nodes_)
      machines_.push_back(
          std::make_unique<SimulatedMachine>(node, lossy_disks, hosts_text(nodes_)));
    interrupt_watch_ = std::jthread([this](const std::stop_token& stop) {
      while (sleep_for(interrupt_poll, stop))
        if (is_interrupted()) return void(interrupts_.request_stop());
    });
  }

  std::span<const Node> nodes() const override { return nodes_; }
  Network* network() override { return &network_; }
  std::stop_token interrupts() const override { return interrupts_.get_token(); }

  Machine& machine(const Node& node) override {
    return *machines_.at(static_cast<std::size_t>(node.id - 1));
  }

  std::string why_not(Need need) const override {
    if (need == Need::lossy_disks && machines_.front()->disk() == nullptr)
      return "its disks are ordinary ones";
    return why_not_simulated(need);
  }

  Fd dial(const Node& node, std::uint16_t port, Deadline deadline, std::string& why) override {
    int error = 0;
    Fd socket = dial_tcp(node.address, port, deadline, error);
    if (!socket) why = dial_error_text(error);
    return socket;
  }

  std::optional<Node> absent_node(Rng& rng) const override {
    if (std::ssize(nodes_) == most_nodes) return std::nullopt;
    return simulated_node(static_cast<int>(rng.between(std::ssize(nodes_) + 1, most_nodes)));
  }

  void forget_connections(const Node& node) override {
    in_supervisor([](Call& call, int id) { call.kernel.net.forget_connections(id); }, node.id);
  }

  void lift_handicaps(bool is_lifted) override {
    in_supervisor([](Call& call, bool given) { call.kernel.lift_handicaps(given); }, is_lifted);
  }

  std::set<std::string> written_in_tmp(const Node& node) const override {
    if (!has_namespaces()) return {};
    std::set<std::string> names = own_tmp_entries(node.id);
    const std::lock_guard lock(losing_tmp_);
    if (const auto lost = lost_in_tmp_.find(node.id); lost != lost_in_tmp_.end())
      names.insert(lost->second.begin(), lost->second.end());
    return names;
  }

  std::set<std::string> lose_tmp(const Node& node) override {
    const std::vector<std::string> names = in_supervisor(
        [](Call& call, int id) {
          call.kernel.node(id).shared_memory.remove_all();
          call.kernel.node(id).semaphores.remove_all();
          empty_memory_folders(id);
          return empty_tmp(id);
        },
        node.id);
    const std::lock_guard lock(losing_tmp_);
    lost_in_tmp_[node.id].insert(names.begin(), names.end());
    return {names.begin(), names.end()};
  }

  void send_keepalives() override {
    in_supervisor([](Call& call) { call.kernel.net.send_keepalives(latest_early_keepalive); });
  }

  std::vector<Untested> unmodelled_uses() override {
    return in_supervisor([](Call& call) { return call.kernel.unmodelled.gaps(); });
  }

  void tap_streams(TcpStreams::Open open, OnGap on_gap) override {
    if (!tap_) tap_.emplace();
    tap_->add(std::move(open), std::move(on_gap));
  }

  void tap_promptly(bool is_prompt) override { tap_.value().set_prompt(is_prompt); }
  void drain_streams() override {
    if (tap_) tap_->drain();
  }

  std::jthread on_log_output(std::function<void()> call_back) override {
    in_supervisor([](Call& call, int bell) { call.kernel.log_bell = Bell::at(call, bell); },
                  log_bell_.descriptor());
    return log_bell_.listen(std::move(call_back));
  }

 private:
  const Bell log_bell_{};
  std::vector<Node> nodes_{};
  SimulatedNetwork network_;
  std::vector<std::unique_ptr<SimulatedMachine>> machines_{};
  std::optional<StreamTap> tap_{};
  mutable std::mutex losing_tmp_;
  std::map<int, std::set<std::string>> lost_in_tmp_{};  // By node.
  std::stop_source interrupts_{};
  std::jthread interrupt_watch_{};
};

}  // namespace

std::unique_ptr<SimulatedCluster> SimulatedCluster::make(int nodes, bool lossy_disks) {
  return std::make_unique<ClusterInSimulation>(nodes, lossy_disks);
}

}  // namespace clew::sim
