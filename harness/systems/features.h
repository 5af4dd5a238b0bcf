#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "harness/system_facts.h"

namespace clew {

class System;

// What a kind of system may not have at all. A run neither aims at it nor lists it as not tested.
std::vector<std::string> feature_names();

// Why the system may lose acknowledged writes in a crash; empty if it may not.
std::string why_not_durable(const System& system);

// The claims that a system with these gaps does not make, each with the reason. Sealed dossiers
// quote the reasons.
std::map<std::string, std::string> unclaimed(const std::vector<std::string>& lacks,
                                             const std::string& not_durable);

// The claims that not every store makes. A file makes one, or lacks the feature that it needs.
std::vector<std::string> optional_claim_names();

// Whether a family of operations, a fault, a situation or a claim needs a feature that the system
// lacks.
bool lacks(const SystemFacts& facts, std::string_view name);

}  // namespace clew
