#pragma once

#include <utility>
#include <vector>

#include "checkers/oracles/oracle.h"

namespace clew::testing {

// A run of five nodes whose load has reads and writes.
inline RunEvidence five_nodes(std::vector<FaultRecord> faults) {
  return {.nodes = {"n1", "n2", "n3", "n4", "n5"},
          .verbs = {{.name = "read", .shows = true}, {.name = "write", .changes = true}},
          .faults = std::move(faults)};
}

}  // namespace clew::testing
