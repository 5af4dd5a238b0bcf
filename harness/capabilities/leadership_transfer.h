#pragma once

#include <string>

#include "harness/cluster.h"

namespace clew {

// Optional interface: systems with a leadership transfer but no membership changes. Others offer it
// through HasMembership.
class TransfersLeadership {
 public:
  virtual ~TransfersLeadership() = default;
  // Sends one request. "" if it was accepted, else why not. A plain cluster has no `group`.
  virtual std::string transfer_leadership(Cluster& cluster, const std::string& group,
                                          const Node& leader, const Node& to,
                                          Deadline deadline) = 0;
};

}  // namespace clew
