#pragma once

#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/client.h"
#include "harness/cluster.h"

namespace clew {

// Where a node of a system that already runs listens for clients.
struct ExistingNode {
  std::string address{};   // In numbers; empty: that of its machine behind SSH.
  std::uint16_t port = 0;  // 0: the one that dial() is asked for.
};
// "10.0.0.7", "10.0.0.7:8081", "[fd00::7]:8081"; nothing where it is none of these.
std::optional<ExistingNode> parse_existing_node(const std::string& text);

// Nodes that clew did not start and must not touch: it can only connect to them. What would change
// a machine or a link throws HarnessError, and stopping or starting its servers does nothing.
class ExistingCluster final : public Cluster {
 public:
  // Named n1, n2 ..., or as behind SSH; each gets a folder of its name in `folder`, on this
  // machine. `behind`: the same machines, as somebody reaches them who may cut their links; else
  // nobody does.
  ExistingCluster(std::vector<ExistingNode> nodes, const std::filesystem::path& folder,
                  std::unique_ptr<Cluster> behind = {});
  ~ExistingCluster() override;

  std::span<const Node> nodes() const override { return nodes_; }
  std::string why_not(Need need) const override;
  Machine& machine(const Node& node) override;
  Fd dial(const Node& node, std::uint16_t port, Deadline deadline, std::string& why) override;
  Network* network() override { return behind_ ? behind_->network() : nullptr; }
  // Puts "clew-1f0c92ab-" in front of all keys, so that no value of an earlier run is read.
  std::unique_ptr<Client> with_fresh_keys(std::unique_ptr<Client> client) const;

 private:
  std::string key_prefix_;
  std::vector<ExistingNode> given_;
  std::vector<Node> nodes_;
  std::vector<std::unique_ptr<Machine>> machines_;  // By Node::id - 1.
  std::unique_ptr<Cluster> behind_;
};

}  // namespace clew
