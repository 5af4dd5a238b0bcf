#pragma once

#include <string>

#include "harness/checks/probe.h"

namespace clew {

// Copies a node's files to nodes/NODE/data-at-violation, unless an earlier finding has.
void keep_data_of(LiveRun& run, const Node& node);

}  // namespace clew
