#pragma once

#include <memory>
#include <string>
#include <utility>

#include "harness/sim/kernel/open_file.h"

namespace clew::sim {

inline constexpr std::size_t pipe_capacity = 65536;

// The end that reads, and the end that writes.
std::pair<std::shared_ptr<OpenFile>, std::shared_ptr<OpenFile>> open_pipe(int flags);

// For splice. `reader` is the end of a pipe that reads.
std::string peek_into_pipe(const OpenFile& reader, std::size_t most);
void drop_from_pipe(OpenFile& reader, std::size_t count);
bool are_ends_of_one_pipe(const OpenFile& reader, const OpenFile& writer);

}  // namespace clew::sim
