#pragma once

#include <vector>

#include "harness/cluster.h"
#include "harness/coverage.h"

// Where a test machine must act like a real one, or say that it does not.
namespace clew {

// For a Cluster. A killed process closes its connections, but a machine without power does not.
class ForgetsConnections {
 public:
  virtual ~ForgetsConnections() = default;
  // For a node whose links are cut and whose servers are dead. Other nodes learn that their
  // connections are gone only when they send, from a reset (RFC 9293, 3.5.1). Clients are told when
  // the links are back, for they are not under test.
  virtual void forget_connections(const Node& node) = 0;
};

// For a Cluster or a Disk.
class ListsUnmodelled {
 public:
  virtual ~ListsUnmodelled() = default;
  // What servers have used so far that is refused, or lacks the effect that it has on Linux.
  virtual std::vector<Untested> unmodelled_uses() = 0;
};

// For a Cluster whose timers are coarse, or whose links and disks are slow, without any fault.
class HasHandicaps {
 public:
  virtual ~HasHandicaps() = default;
  virtual void lift_handicaps(bool is_lifted) = 0;
};

}  // namespace clew
