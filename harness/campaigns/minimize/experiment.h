#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/fault_record.h"

namespace clew {

// Faults that belong together: one round of a scenario, or other faults that overlap.
struct Episode {
  std::vector<FaultRecord> faults{};  // As planned, with times since its start.
  Nanos length{};                     // As played.
};

// What `clew minimize` varies of a run.
struct Experiment {
  std::vector<Episode> episodes{};
  Nanos lead_in{}, tail{};  // Load without faults, before and after them.
  int clients = 0, nodes = 0;

  std::size_t fault_count() const;
  std::vector<FaultRecord> schedule() const;
  Nanos time_limit() const;
};

// The episodes of `planned` that began before `symptom`; `played` says what became of each fault.
std::vector<Episode> episodes_of(const std::vector<FaultRecord>& planned,
                                 const std::vector<FaultRecord>& played, Nanos symptom);

// The faults `played` without the rest of their scenarios: each begins by the clock, as far from
// the first as it did, and aims at nodes of its own. `planned` has their parameters.
Episode detached_episode(const std::vector<FaultRecord>& planned,
                         std::vector<const FaultRecord*> played);

// Without the fault `id`, and without those that wait for it or aim at the nodes that it hit.
Experiment without_fault(Experiment experiment, const std::string& id);

}  // namespace clew
