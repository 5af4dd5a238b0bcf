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
  // By what it calls itself, as node_named(), or by a host name that only it has.
  std::string node_called(const Value& id, const Cluster& cluster);

 private:
  const LeaderQuestion* question_for(const Node& node) const;
  Leadership leadership_by_role(const Cluster& cluster, const Node& node, bool leads,
                                std::optional<std::int64_t> term);
  std::optional<StoreAnswer> status_of(Cluster& cluster, const Node& node, Deadline deadline);

  KeptConnections<DescribedConnection> status_connections_{};
  std::mutex mutex_{};
  std::map<std::string, std::string> names_{};     // By what nodes call themselves.
  std::map<std::string, std::int64_t> leading_{};  // The term of each that last said that it leads.
};

}  // namespace clew
