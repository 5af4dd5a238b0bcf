#pragma once

#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "harness/cluster.h"

namespace clew {

// Where a node of a system that already runs listens for clients.
struct ExistingNode {
  std::string address{};   // In numbers.
  std::uint16_t port = 0;  // 0: the one that dial() is asked for.
};

// Nodes that clew did not start and must not touch: it can only connect to them. What would change
// a machine or a link throws HarnessError, and stopping or starting its servers does nothing.
class ExistingCluster final : public Cluster {
 public:
  // Named n1, n2 ...; each gets a folder of its name in `folder`, on this machine. `behind`: the
  // same machines, as somebody reaches them who may cut their links; else nobody does.
  ExistingCluster(std::vector<ExistingNode> nodes, const std::filesystem::path& folder,
                  std::unique_ptr<Cluster> behind = {});
  ~ExistingCluster() override;

  std::span<const Node> nodes() const override { return nodes_; }
  std::string why_not(Need need) const override;
  Machine& machine(const Node& node) override;
  Fd dial(const Node& node, std::uint16_t port, Deadline deadline, std::string& why) override;
  Network* network() override { return behind_ ? behind_->network() : nullptr; }
  // In front of all keys, so that no value of an earlier run is read: "clew-1f0c92ab-".
  const std::string& key_prefix() const { return key_prefix_; }

 private:
  std::string key_prefix_;
  std::vector<ExistingNode> given_;
  std::vector<Node> nodes_;
  std::vector<std::unique_ptr<Machine>> machines_;  // By Node::id - 1.
  std::unique_ptr<Cluster> behind_;
};

}  // namespace clew
