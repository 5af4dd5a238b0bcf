#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/cluster.h"
#include "harness/regex.h"
#include "harness/system.h"

namespace clew {

// Whether each node takes part in replication. Clients cannot show that if they follow the leader.
class ReplicationReadiness {
 public:
  ReplicationReadiness(Cluster& cluster, System& system);

  // A node that does not know the leader as others do, or still receives a snapshot. "" if none.
  // `serves` tells for each node whether it has just served a request.
  std::string obstacle(const std::vector<bool>& serves);

 private:
  struct LogState {
    std::uint64_t bytes_read = 0;
    bool is_receiving = false;
  };

  std::string node_without_leader(const std::vector<bool>& serves) const;
  bool is_receiving_snapshot(const Node& node);

  Cluster& cluster_;
  HasPrimary* primary_;
  std::span<const Node> leading_;
  std::optional<Regex> transfer_{}, installed_{};  // Both or neither.
  std::map<std::string, LogState> logs_{};         // By node and service.
};

}  // namespace clew
