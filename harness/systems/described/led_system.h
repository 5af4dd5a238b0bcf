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

 protected:
  // By what it calls itself, or else as node_named().
  std::string node_called(const Value& id, const Cluster& cluster);

 private:
  Leadership leadership_by_role(const Cluster& cluster, const Node& node, bool leads,
                                std::optional<std::int64_t> term);
  std::optional<StoreAnswer> status_of(Cluster& cluster, const Node& node, Deadline deadline);

  KeptConnections<DescribedConnection> status_connections_{};
  std::mutex mutex_{};
  std::map<std::string, std::string> names_{};     // By what nodes call themselves.
  std::map<std::string, std::int64_t> leading_{};  // The term of each that last said that it leads.
};

// One whose members change while it runs, too.
class MemberedSystem : public LedSystem, public HasMembership {
 public:
  using LedSystem::LedSystem;

  SystemFacts facts() const override;
  bool can(MemberChange change) const override;
  std::optional<std::vector<Member>> members(Cluster& cluster, const Node& via,
                                             Deadline deadline) override;
  std::string remove_member(Cluster& cluster, const Node& via, const Member& member,
                            Deadline deadline) override;
  std::string add_member(Cluster& cluster, const Node& via, const Node& node, bool learner,
                         Deadline deadline) override;
  std::string promote_member(Cluster& cluster, const Node& via, const Member& member,
                             Deadline deadline) override;
  std::string move_leader(Cluster& cluster, const Node& leader, const Member& to,
                          Deadline deadline) override;
  void will_join(const Node& node, const std::vector<Member>& members) override;

 protected:
  std::vector<Node> listed(const Cluster& cluster, const Node& node) override;
  bool has_joined(const Node& node) override;

 private:
  std::string order(Cluster& cluster, const Node& via, const std::string& change,
                    const Variables& own, Deadline deadline);

  std::mutex mutex_{};
  std::map<int, std::vector<std::string>> joins_{};  // By node id: the members when it joined.
};

}  // namespace clew
