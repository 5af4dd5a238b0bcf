#pragma once

#include <string>

#include "reports/results/results.h"

namespace clew {

// Empty if the system has no roles.
std::string role_name(const Results& results, const std::string& node);
// "n4 database", or only the name.
std::string node_label(const Results& results, const std::string& node);

// What a fault hit of `node`, if it left the rest running: "first process", "sentinel". Else empty.
std::string part_hit(const FaultRecord& fault, const std::string& node);

// Whether reports leave it out, as a check that breaks nothing. One that cuts links is a fault too.
bool only_observes(const FaultRecord& fault);

}  // namespace clew
