#pragma once

namespace clew {

// The scenario in the ids of the kills by which a steered run measures an election.
inline constexpr const char* calibration_scenario = "calibration";

}  // namespace clew
