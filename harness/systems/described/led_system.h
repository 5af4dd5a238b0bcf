#pragma once

#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "harness/systems/described/described_connection.h"
#include "harness/systems/described/plain_system.h"
#include "harness/systems/kept_connections.h"

namespace clew {

// A described system that says who leads.
class LedSystem : public PlainSystem, public HasPrimary {
 public:
  using PlainSystem::PlainSystem;

  std::optional<Leadership> leadership(Cluster& cluster, const Node& node,
                                       Deadline deadline) override;
  // What that response of `node` to the request of [leader] says.
  std::optional<Leadership> leadership_in(const StoreAnswer& answer, const Cluster& cluster,
                                          const Node& node);

  // These are in led_groups.cpp.
  bool has_groups() const override { return what().groups.has_value(); }
  std::optional<std::vector<std::string>> group_names() const override;
  std::optional<std::vector<GroupStatus>> groups(Cluster& cluster, const Node& node,
                                                 GroupNames wanted, Deadline deadline) override;
  std::optional<std::string> group_of(Cluster& cluster, const Node& via, const std::string& key,
                                      Deadline deadline) override;
  bool maps_keys() const override { return what().groups && what().groups->key_request; }

 protected:
  // By what it calls itself, as node_named(), or by a host name that only it has.
  std::string node_called(const Value& id, const Cluster& cluster);

 private:
  // One response of a node. It may name the same nodes hundreds of times.
  struct Response {
    const Cluster& cluster;
    const Node& node;
    std::optional<Value> me{};
    std::map<std::string, std::string> nodes{};  // By id.
  };

  const LeaderQuestion* question_for(const Node& node) const;
  void learn_id(Response& response, const StoreAnswer& answer);
  std::string node_with_id(Response& response, const Value& id);
  std::optional<Leadership> leadership_in(Response& response, const StoreAnswer& answer,
                                          const std::string& group);
  Leadership leadership_by_role(const Response& response, const std::string& group, bool leads,
                                std::optional<std::int64_t> term);
  std::optional<StoreAnswer> ask_status(const NodeRequests& requests,
                                        const RequestTemplate& request, const Variables& own,
                                        Deadline deadline);
  std::optional<GroupStatus> group_in(Response& response, const StoreAnswer& answer,
                                      const std::string& name);
  std::optional<std::vector<GroupStatus>> listed_groups(Cluster& cluster, const Node& node,
                                                        GroupNames wanted, Deadline deadline);

  KeptConnections<DescribedConnection> status_connections_{};
  mutable std::mutex mutex_{};
  std::map<std::string, std::string> names_{};  // By what nodes call themselves.
  // By group, the term of each node that last said that it leads.
  std::map<std::string, std::map<std::string, std::int64_t>> leading_{};
  std::vector<std::string> key_groups_{};  // Where each key is a group: those that were used.
};

}  // namespace clew
