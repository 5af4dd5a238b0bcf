#pragma once

#include <cstdint>
#include <string>

namespace clew {

// What a scenario tests and what it costs, judged by its steps.
struct ScenarioProfile {
  enum class Area : std::uint8_t { network, crashes, snapshots, membership };

  Area area = Area::network;
  double cost = 0;                // Roughly, in elections.
  int restarts = 0;               // Steps that start servers.
  bool awaits_all_nodes = false;  // It lasts until each node has served a read.
};

ScenarioProfile scenario_profile(const std::string& name);

}  // namespace clew
