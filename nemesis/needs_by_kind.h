#pragma once

#include <string>
#include <vector>

#include "harness/cluster.h"

namespace clew {

// Optional interface: faults of which some kinds need more than Fault::needs().
class HasNeedsByKind {
 public:
  virtual ~HasNeedsByKind() = default;
  virtual std::vector<Need> needs_of(const std::string& kind) const = 0;
};

}  // namespace clew
