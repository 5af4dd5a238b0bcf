#pragma once

#include <map>
#include <string>

#include "harness/capabilities/private_tmp.h"

namespace clew {

// Advice for scripts that expect to meet in /tmp. Empty unless so many `nodes` wrote one name
// there.
inline std::string private_tmp_hint(const Cluster& cluster, int nodes) {
  const auto* tmp = dynamic_cast<const HasPrivateTmp*>(&cluster);
  if (tmp == nullptr) return {};
  std::map<std::string, int> writers;
  for (const Node& node : cluster.nodes())
    for (const std::string& name : notable_in_tmp(tmp->written_in_tmp(node)))
      if (++writers[name] >= nodes)
        return "each node has its own /tmp; if others must see its /tmp/" + name +
               ", add private-tmp = false to [service]";
  return {};
}

}  // namespace clew
