#pragma once

#include <string>

#include "harness/cluster.h"

namespace clew {

// Optional interface: systems with a leadership transfer but no membership changes. Others offer it
// through HasMembership.
class TransfersLeadership {
 public:
  virtual ~TransfersLeadership() = default;
  // Sends one request. "" if it was accepted, else why not.
  virtual std::string transfer_leadership(Cluster& cluster, const Node& leader, const Node& to,
                                          Deadline deadline) = 0;
};

// Optional interface: systems in which a leadership transfer is more than a hint.
class PromisesTransfers {
 public:
  virtual ~PromisesTransfers() = default;
  // Whether, in a healthy cluster, the member that a transfer names becomes the leader.
  virtual bool promises_transfers() const = 0;
};

}  // namespace clew
