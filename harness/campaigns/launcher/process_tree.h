#pragma once

#include <sys/types.h>

#include <filesystem>
#include <set>
#include <vector>

#include "harness/clock.h"

namespace clew {

// The folders in /proc of the descendants that are none of clew's own programs: the servers and
// client programs of a run.
std::vector<std::filesystem::path> tested_processes(pid_t run);

Nanos cpu_time_of(
    const std::filesystem::path& process);  // With the children that it has waited for.
// Its program, the libraries that it has mapped, and the jars that it has open.
std::set<std::filesystem::path> code_loaded_by(const std::filesystem::path& process);

}  // namespace clew
