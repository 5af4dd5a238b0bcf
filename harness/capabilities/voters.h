#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/clock.h"
#include "harness/cluster.h"

namespace clew {

// For a System that changes its voters by itself. One that has HasMembership lists them there.
class ListsVoters {
 public:
  virtual ~ListsVoters() = default;
  // The nodes that `via` takes for voters, also without a leader. Nothing if it does not respond.
  virtual std::optional<std::vector<std::string>> voters(Cluster& cluster, const Node& via,
                                                         Deadline deadline) = 0;
};

}  // namespace clew
