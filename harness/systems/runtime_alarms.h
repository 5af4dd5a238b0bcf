#pragma once

#include <vector>

#include "harness/system.h"

namespace clew {

// How Go, Rust and the sanitizers report a defect, for a server whose language is not known. Such a
// server ends with a plain exit code, or goes on.
std::vector<Alarm> runtime_alarms();

// Whether clew knows more than those about how this system reports a defect.
bool has_own_alarms(const System& system);

}  // namespace clew
