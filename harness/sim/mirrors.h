#pragma once

#include "harness/store/guest_view.h"

namespace clew::sim {

// Shows each place at its guests' path, read-only. The folders above it have the entries of the
// real ones, so "../lib" leads where it did. Throws EnvironmentError and filesystem_error.
void mount_mirrors(const GuestView& view);

}  // namespace clew::sim
