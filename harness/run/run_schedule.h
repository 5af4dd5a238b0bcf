#pragma once

#include "harness/run/spec.h"

namespace clew {

// The second half of resolve(): makes the schedule, and warns of what it leaves untested.
void resolve_schedule(RunSpec& spec, const RunOptions& options, const System& system,
                      const Cluster& cluster);

// Only a machine that has been reached over SSH tells what it can do. For a schedule that was
// drawn.
void apply_limits_of_machines(RunSpec& spec, const RunOptions& options, const System& system,
                              const Cluster& cluster);

}  // namespace clew
