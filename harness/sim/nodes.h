#pragma once

#include <string>

#include "harness/cluster.h"

namespace clew::sim {

inline Node simulated_node(int id) {
  return {id, "n" + std::to_string(id), "10.88.0." + std::to_string(id)};
}

// Node 0 is the clients' side.
inline std::string host_name(int id) { return id == 0 ? "localhost" : simulated_node(id).name; }

}  // namespace clew::sim
