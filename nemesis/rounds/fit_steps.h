#pragma once

#include <set>
#include <string>
#include <vector>

#include "nemesis/rounds/available_faults.h"

namespace clew::rounds {

// Leaves out, or replaces by the nearest, the steps, targets, parameters and events that the system
// or its cluster lacks. Every round and timeline that clew draws passes through it. Returns the
// optional steps that it left out.
std::set<std::string> fit_steps(std::vector<FaultRecord>& steps, const AvailableFaults& available);

}  // namespace clew::rounds
