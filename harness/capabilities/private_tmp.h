#pragma once

#include <set>
#include <string>

#include "harness/cluster.h"

namespace clew {

// For a Cluster that gives each node its own /tmp.
class HasPrivateTmp {
 public:
  virtual ~HasPrivateTmp() = default;
  // The names in /tmp that `node` has written, and that nobody else sees.
  virtual std::set<std::string> written_in_tmp(const Node& node) const = 0;
};

}  // namespace clew
