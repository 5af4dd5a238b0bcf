#pragma once

#include <vector>

#include "harness/generator.h"

namespace clew {

// Each operation once through each node. The clients of a node share the work.
Gen once_at_each_node(std::vector<Op> ops);

}  // namespace clew
