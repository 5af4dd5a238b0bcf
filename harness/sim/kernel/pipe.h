#pragma once

#include <memory>
#include <utility>

#include "harness/sim/kernel/open_file.h"

namespace clew::sim {

inline constexpr std::size_t pipe_capacity = 65536;

// The end that reads, and the end that writes.
std::pair<std::shared_ptr<OpenFile>, std::shared_ptr<OpenFile>> open_pipe(int flags);

}  // namespace clew::sim
