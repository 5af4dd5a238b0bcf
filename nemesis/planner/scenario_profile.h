#pragma once

#include <set>
#include <string>

#include "harness/clock.h"
#include "harness/fault_record.h"

namespace clew {

// What a scenario does, judged by its steps.
struct ScenarioProfile {
  std::set<std::string> faults{};    // As "disk:full".
  std::set<std::string> triggers{};  // See system_trigger().
  int elections = 0;
  int restarts = 0;               // Steps that start servers.
  Nanos timers{};                 // What it waits for the clock.
  bool awaits_all_nodes = false;  // It lasts until each node has served a read.

  double length_in_elections() const;  // Without the restarts.
};

// The event that a step waits for, if some systems never have it; else empty.
std::string system_trigger(const FaultRecord& step);

const ScenarioProfile& scenario_profile(const std::string& name);

}  // namespace clew
