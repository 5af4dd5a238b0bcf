#pragma once

#include <string>
#include <vector>

#include "harness/store/simulation_file.h"

namespace clew {

// Fills in what a simulated run depends on besides its options and seed.
void add_input_hashes(SimulationRecord& record, const std::vector<std::string>& files);

}  // namespace clew
