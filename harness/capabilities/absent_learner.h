#pragma once

#include <optional>

#include "harness/cluster.h"
#include "harness/rng.h"

namespace clew {

// Optional interface: clusters that own their network, and so know addresses that reach nobody.
class HasUnusedAddresses {
 public:
  virtual ~HasUnusedAddresses() = default;
  // A node that does not exist. Nothing if all addresses are in use.
  virtual std::optional<Node> absent_node(Rng& rng) const = 0;
};

// Optional interface: systems that go on as usual while a learner of theirs never starts.
class ToleratesAbsentLearner {
 public:
  virtual ~ToleratesAbsentLearner() = default;
  virtual bool tolerates_absent_learner() const = 0;
};

}  // namespace clew
