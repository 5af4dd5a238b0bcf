#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/system.h"

namespace clew {

// Why the system may lose acknowledged writes in a crash; empty if it may not.
std::string why_not_durable(const System& system);

// The claims that a system with these gaps does not make, each with the reason. Sealed dossiers
// quote the reasons.
std::map<std::string, std::string> unclaimed(const std::vector<std::string>& lacks,
                                             const std::string& not_durable);

}  // namespace clew
