#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "harness/sim/kernel/world.h"

namespace clew::sim {

inline constexpr std::uint64_t machine_memory = std::uint64_t{4} << 30U;

// Whether this file of /proc/self is the same in each run: "maps", "fd/3".
bool is_steady_process_file(const std::string& name);

// What a simulated machine has in place of a file such as /proc/meminfo.
std::optional<std::string> proc_file_text(const std::string& path, const World& world);

}  // namespace clew::sim
