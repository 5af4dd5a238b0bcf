#pragma once

#include <memory>
#include <string>

#include "harness/system.h"

namespace clew {

// `system` as somebody else runs it, on an ExistingCluster: its clients and its promise, and
// nothing that fetches, starts or administers. Throws UsageError unless it is Attachable.
std::unique_ptr<System> attached(const std::string& name, std::unique_ptr<System> system);

}  // namespace clew
