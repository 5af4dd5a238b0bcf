#pragma once

#include <set>
#include <string>

#include "harness/cluster.h"

namespace clew {

// For a Cluster that gives each node its own /tmp.
class HasPrivateTmp {
 public:
  virtual ~HasPrivateTmp() = default;
  // The names in /tmp that `node` has written, and that nobody else sees. Lost ones count too.
  virtual std::set<std::string> written_in_tmp(const Node& node) const = 0;
  // Removes them, as a machine's boot does, and returns them. No server of `node` may be alive.
  virtual std::set<std::string> lose_tmp(const Node& node) = 0;
};

// Without what each JVM has there.
inline std::set<std::string> notable_in_tmp(std::set<std::string> names) {
  std::erase_if(names, [](const std::string& it) { return it.starts_with("hsperfdata_"); });
  return names;
}

}  // namespace clew
