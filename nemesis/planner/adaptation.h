#pragma once

#include <functional>
#include <string>
#include <vector>

#include "harness/rng.h"
#include "nemesis/schedule/scenarios.h"

namespace clew {

// What scenarios are chosen for and adapted to.
struct PlannerSetting {
  std::vector<std::string> scenarios{};
  std::size_t nodes = 0;
  double time_scale = 1;
  Nanos election{};                   // As measured; zero if it was not.
  Nanos restart{};                    // How long one usually takes; zero if that is not known.
  bool tears_writes = false;          // The system promises to survive a power loss.
  bool restart_shortens_log = false;  // See SystemFacts::drops_log_on_restart.
  std::function<bool(const std::string& situation)> is_observable{};
  // Only a test has these: it draws each round after it has played the one before.
  std::function<std::uint64_t(const std::string& situation)> times_reached{};
  std::function<bool()> has_silent_node{};  // One that is still starting.

  bool is_live() const { return times_reached != nullptr; }
};

// Stretches the times of a scenario's step that are about the election timeout.
void scale_times(FaultRecord& fault, Nanos start, double factor);

// A scenario, and how it has fared in this run.
struct ScenarioState {
  std::string name{};
  ScenarioTraits traits{};
  int plays = 0, completed = 0;
  bool restarts_servers = true;

  double time_scale(const PlannerSetting& run) const;
  // Its round number `plays`, fitted to what the system shows, and varied if it is a repeat. Times
  // are not yet scaled. `absence`: see lengthen_absence().
  std::vector<FaultRecord> round(const PlannerSetting& run, Nanos start, int absence,
                                 Rng& rng) const;
};

}  // namespace clew
