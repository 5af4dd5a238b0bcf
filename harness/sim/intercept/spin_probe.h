#pragma once

#include "harness/sim/intercept/interceptor.h"

namespace clew::sim {

// Single-steps a stopped thread to see whether it goes round a loop that changes nothing. If so it
// is left at the least state of that cycle, which does not depend on when the probe began.
bool park_if_spinning(Tid thread);

// Lets a parked thread go round once. True if it is back where it was.
bool still_spins(Tid thread);

}  // namespace clew::sim
