#pragma once

#include <filesystem>
#include <span>

#include "harness/sim/intercept/interceptor.h"

namespace clew::sim {

// An ELF core file of a process whose threads are all stopped for ptrace. The kernel would write
// its own wherever the host's core_pattern says.
void write_core_file(pid_t process, std::span<const Tid> threads,
                     const std::filesystem::path& file);

}  // namespace clew::sim
