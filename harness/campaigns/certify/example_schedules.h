#pragma once

#include <string_view>

namespace clew {

std::string_view two_removals_schedule();  // nemesis/schedules/two-removals.toml
std::string_view lying_fsync_schedule();   // lying-fsync.toml

}  // namespace clew
