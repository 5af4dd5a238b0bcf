#pragma once

#include "harness/cli/options/test_arguments.h"
#include "harness/store/guest_view.h"

namespace clew {

// Chooses the variables of client programs, for a view that has its places.
void add_guest_environment(GuestView& view, const TestArguments& test);

// In the simulated harness: all that it starts from now on gets the paths and variables of `view`.
void spawn_into(const GuestView& view);

}  // namespace clew
