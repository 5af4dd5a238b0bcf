#pragma once

#include <set>
#include <string>

#include "harness/clock.h"

namespace clew {

// What a scenario does, judged by its steps.
struct ScenarioProfile {
  std::set<std::string> faults{};  // As "disk:full".
  int elections = 0;
  int restarts = 0;               // Steps that start servers.
  Nanos timers{};                 // What it waits for the clock.
  bool awaits_all_nodes = false;  // It lasts until each node has served a read.

  double length_in_elections() const;  // Without the restarts.
};

ScenarioProfile scenario_profile(const std::string& name);

}  // namespace clew
