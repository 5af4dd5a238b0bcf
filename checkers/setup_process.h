#pragma once

#include <cstdint>

namespace clew {

// The process of operations that stand for --initial and are in no file. The largest integer that
// every JSON reader keeps exact.
inline constexpr std::int64_t setup_process = (std::int64_t{1} << 53) - 1;

}  // namespace clew
