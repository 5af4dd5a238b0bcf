#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/fault_record.h"
#include "harness/rng.h"
#include "nemesis/schedule/scenario_profile.h"
#include "nemesis/schedule/schedule_file.h"

namespace clew {

// Stretches the times of a scenario's step that are about the election timeout.
void scale_times(FaultRecord& fault, Nanos start, double factor);

// Chooses each round of a run from what the earlier ones have reached. It uses no clock.
class RoundPlanner {
 public:
  struct Setting {
    std::vector<std::string> scenarios{};
    // The open-loop schedule. Its faults outside scenarios are played, too.
    std::vector<FaultRecord> schedule{};
    std::uint64_t seed = 0;
    std::size_t nodes = 0;
    double time_scale = 1;
    Nanos election{};                   // As measured; zero if it was not.
    Nanos restart{};                    // How long one usually takes; zero if that is not known.
    bool tears_writes = false;          // The system promises to survive a power loss.
    bool restart_shortens_log = false;  // See DropsLogOnRestart.
    std::function<std::uint64_t(const std::string& situation)> times_reached{};
    std::function<bool(const std::string& situation)> is_observable{};
    std::function<bool()> has_silent_node{};  // One that is still starting.
  };

  explicit RoundPlanner(Setting setting);

  // The next round, beginning at `start`; empty if nothing fits before `end`.
  std::vector<FaultRecord> next(Nanos start, Nanos end);
  // What became of the last one.
  void learn(const std::vector<FaultRecord>& records);

  std::vector<std::string> unplayed() const;
  // Scenarios in which some step failed each time.
  std::vector<std::string> never_completed() const;

 private:
  struct Candidate {
    std::string name{};  // Empty: faults outside scenarios.
    ScenarioTraits traits{};
    ScenarioProfile profile{};
    int plays = 0, completed = 0;
    int misses = 0;  // In a row.
    bool first = false;
    bool stalled = false;  // In its last round, for too short a time to be a finding.
  };

  double urgency(const Candidate& candidate);
  double urgency_of_first_play(const Candidate& candidate, double noise);
  double urgency_if_slow(const Candidate& candidate, double noise);
  Nanos time_needed(const Candidate& candidate) const;
  bool lacks_an_aim(const Candidate& candidate) const;
  std::vector<FaultRecord> scenario(const Candidate& candidate, Nanos start);
  std::vector<FaultRecord> ordinary_faults(Nanos start);
  void vary(std::vector<FaultRecord>& faults, const Candidate& candidate);

  Setting setting_;
  Rng rng_;
  std::vector<Candidate> candidates_{};
  std::size_t current_ = 0;
  Nanos current_start_ = never;
  std::map<ScenarioProfile::Area, Nanos> time_spent_{};
  std::size_t schedule_used_ = 0;
  int absence_ = 1;  // How many times longer than written a node must be away to need a snapshot.
};

}  // namespace clew
