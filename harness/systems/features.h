#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "harness/system_facts.h"

namespace clew {

// What a kind of system may not have at all. A run neither aims at it nor lists it as not tested.
std::vector<std::string> feature_names();

// The claims that not every store makes. A file makes one, or lacks the feature that it needs.
std::vector<std::string> optional_claim_names();

// The first of `features` that a family of operations, a fault, a situation or a claim needs; empty
// if it needs none.
std::string needed_feature(const std::vector<std::string>& features, std::string_view name);

// Whether it needs one that the system lacks.
bool lacks(const SystemFacts& facts, std::string_view name);

}  // namespace clew
