#pragma once

#include "harness/sim/kernel/call.h"

namespace clew::sim {

inline constexpr off_t at_offset = -1;  // Of the open file, which then advances.

// Of any descriptor. They pass the call on for a real file that is not on a NodeDisk.
Answer read_any(Call& call, int fd, const Buffers& to, off_t at);
// `more_flags`: what pwritev2 adds to those of the file.
Answer write_any(Call& call, int fd, const Buffers& from, off_t at, int more_flags = 0);

}  // namespace clew::sim
