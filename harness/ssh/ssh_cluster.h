#pragma once

#include <filesystem>
#include <memory>
#include <mutex>
#include <set>
#include <span>
#include <string>
#include <thread>
#include <vector>

#include "harness/cluster.h"
#include "harness/ssh/ssh_channel.h"
#include "harness/ssh/ssh_machine.h"
#include "harness/ssh/ssh_network.h"

namespace clew {

// Machines behind SSH. Nothing is installed there: an agent is sent, which starts and breaks the
// servers as the lab does, and takes all of it away when this object, the connection or clew ends.
// Clients dial the nodes directly.
//
//   folder/a.example/log    of the server, copied while it runs
class SshCluster final : public Cluster {
 public:
  // Logs in to some at once, and has `patience` with each. `seed`: of which packets a fault hits.
  // Throws EnvironmentError naming the first node that did not let us, in their order.
  SshCluster(const std::vector<SshNode>& nodes, const SshAccess& access,
             const std::filesystem::path& folder, Nanos patience, std::uint64_t seed = 0);
  ~SshCluster() override;
  SshCluster(const SshCluster&) = delete;
  SshCluster& operator=(const SshCluster&) = delete;

  std::span<const Node> nodes() const override { return nodes_; }
  std::string why_not(Need need) const override;
  Machine& machine(const Node& node) override { return at(node); }
  Fd dial(const Node& node, std::uint16_t port, Deadline deadline, std::string& why) override;
  Network* network() override { return network_.get(); }

  // Disks that can lose something, before any server is started. Throws EnvironmentError.
  void mount_disks();
  SshMachine& at(const Node& node) const;

 private:
  void introduce(std::uint64_t seed);
  void bring_to_all(const Command& command);
  void copy_logs(const std::stop_token& stop);

  std::vector<Node> nodes_;
  std::vector<std::unique_ptr<SshMachine>> machines_;  // By Node::id - 1.
  std::unique_ptr<SshNetwork> network_;                // Null where a node cannot be cut off.
  std::mutex bringing_;                                // Guards the next one.
  std::set<std::filesystem::path> brought_;
  std::jthread logs_;
};

}  // namespace clew
