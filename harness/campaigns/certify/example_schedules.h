#pragma once

#include <string_view>

namespace clew {

std::string_view two_removals_schedule();  // nemesis/schedules/two-removals.toml

}  // namespace clew
