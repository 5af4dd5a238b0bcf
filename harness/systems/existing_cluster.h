#pragma once

#include <atomic>
#include <deque>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/client.h"
#include "harness/cluster.h"

namespace clew {

class Leftovers;
struct NodeAccess;
enum class UrlScheme : std::uint8_t { none, http, https };

// Where a node of a system that already runs listens for clients.
struct ExistingNode {
  std::string address{};   // Or a host name; empty: that of its machine behind SSH.
  std::uint16_t port = 0;  // 0: the one that dial() is asked for.
  UrlScheme scheme = UrlScheme::none;
  std::shared_ptr<NodeAccess> access{};  // Null: neither TLS nor credentials.
};
// "10.0.0.7", "a.example:8081", "[fd00::7]:8081", "https://a.example"; nothing where it is none of
// these.
std::optional<ExistingNode> parse_existing_node(const std::string& text);

// Nodes that clew did not start and must not touch: it can only connect to them. What would change
// a machine or a link throws HarnessError, and stopping or starting its servers does nothing.
class ExistingCluster final : public Cluster {
 public:
  // Named n1, n2 ..., or as behind SSH; each gets a folder of its name in `folder`, on this
  // machine. `behind`: the same machines, as somebody reaches them who may cut their links; else
  // nobody does. Host names are resolved here, once. Throws EnvironmentError.
  ExistingCluster(std::vector<ExistingNode> nodes, const std::filesystem::path& folder,
                  std::unique_ptr<Cluster> behind = {});
  ~ExistingCluster() override;

  std::span<const Node> nodes() const override { return nodes_; }
  std::string why_not(Need need) const override;
  bool is_existing() const override { return true; }
  Machine& machine(const Node& node) override;
  Fd dial(const Node& node, std::uint16_t port, Deadline deadline, std::string& why) override;
  Network* network() override { return behind_ ? behind_->network() : nullptr; }
  // Puts "clew-1f0c92ab-" in front of all keys, so that no value of an earlier run is read.
  // Sends no operation that could change other keys, and notes what the others create.
  std::unique_ptr<Client> with_fresh_keys(std::unique_ptr<Client> client) const;
  Leftovers& leftovers() const { return *leftovers_; }

  NodeAccess* access(const Node& node) const { return given_.at(index_of(node)).access.get(); }
  // "a.example:2379". `port` counts if the node has none of its own; 0: the last one dialled.
  std::string authority(const Node& node, std::uint16_t port) const;
  std::uint16_t last_port(const Node& node) const { return routes_.at(index_of(node)).last_port; }
  const std::vector<std::string>& ip_addresses(const Node& node) const {
    return routes_.at(index_of(node)).addresses;
  }

 private:
  struct Route {
    std::vector<std::string> addresses{};
    std::atomic<std::size_t> preferred{0};  // The first to try.
    std::atomic<std::uint16_t> last_port{0};
  };
  static std::size_t index_of(const Node& node) { return static_cast<std::size_t>(node.id - 1); }

  std::deque<Route> routes_;
  std::unique_ptr<Leftovers> leftovers_;
  std::vector<ExistingNode> given_;
  std::vector<Node> nodes_;
  std::vector<std::unique_ptr<Machine>> machines_;  // By Node::id - 1.
  std::unique_ptr<Cluster> behind_;
};

}  // namespace clew
