#pragma once

#include <string>

#include "harness/run/spec.h"

namespace clew {

// Decides from the system's facts and the options which claims a run makes, and which of their
// experiments it plays: those whose faults `nemesis` allows. `cluster` is only asked what it can
// do. Throws EnvironmentError if `nemesis` names an experiment that cannot be played.
ExamPlan plan_exam(const RunOptions& options, const std::string& nemesis, const System& system,
                   const Cluster& cluster);

}  // namespace clew
