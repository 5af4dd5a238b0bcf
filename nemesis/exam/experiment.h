#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/fault_record.h"

namespace clew {

// A round of faults that could refute a claim: a file of nemesis/experiments. These are the keys of
// its table [experiment].
struct Experiment {
  std::string name{};
  int order = 0;
  std::vector<std::string> claims{};
  std::vector<std::string> needs{};  // Of the system, which otherwise need not pass it.
  std::string unless{};              // It is only for systems that this other one is not for.
  // "leader", "minority", "other-role" or "role-leader": it is played once for each, as the target
  // of its first step.
  std::string each{};
  int times = 1;
  int times_in_small_cluster = 1;  // With fewer than five nodes it must win a race.
  bool is_quick = false;           // A short run or a search plays it before the others.

  // What must be observed for a round to count, by the ids of its steps.
  struct Observed {
    std::vector<std::string> effect{};  // They took effect.
    std::vector<std::string> until{};   // They took effect, and the event of `until` ended them.
    std::vector<std::string> heal{};    // Their heal was seen to work.
    // They took effect. A correct system may never allow that, such as one that needs no snapshot.
    std::vector<std::string> offered{};
    // They took no effect. A correct system may always cause them, so the last try counts anyway.
    std::vector<std::string> unwanted{};
  };
  Observed observed{};
};

const std::vector<Experiment>& experiments();  // In the order in which a run plays them.
const Experiment& experiment_named(const std::string& name);

// What a round of an experiment failed to show.
struct Miss {
  std::string why{};
  bool is_up_to_system = false;  // Only steps that are `offered` were not observed.
  bool is_spoiled = false;       // All was observed, and so was a step that is `unwanted`.
};
std::optional<Miss> miss_of(const Experiment& experiment, const std::vector<FaultRecord>& round);

}  // namespace clew
