#pragma once

#include <span>
#include <string>

namespace clew {

// The top two named functions of the last native backtrace in these lines, below its signal handler
// and the C library: "append from apply". Empty if they have none.
std::string top_frames(std::span<const std::string> lines);

}  // namespace clew
