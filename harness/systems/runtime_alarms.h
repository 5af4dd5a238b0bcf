#pragma once

#include <array>
#include <string_view>
#include <vector>

#include "harness/system.h"

namespace clew {

// How Go, Rust and the sanitizers report a defect, for a server whose language is not known. Such a
// server ends with a plain exit code, or goes on.
std::vector<Alarm> runtime_alarms();

// Whether clew knows more than those about how this system reports a defect.
bool has_own_alarms(const System& system);

// A server may choose to panic when it cannot go on. No program chooses these.
inline constexpr std::array runtime_error_words{
    "runtime error: ",  " closed channel",     "concurrent map ",
    "entry in nil map", "index out of bounds", " with overflow",
    "Sanitizer: ",      "DATA RACE",           "SIGSEGV: "};
bool is_runtime_error(std::string_view text);

}  // namespace clew
