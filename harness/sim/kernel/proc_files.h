#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/sim/kernel/descriptors.h"

// The real /proc describes the host and all nodes, and differs from run to run. A guest gets its
// own node's. Paths are absolute, and as from path_for_supervisor().
namespace clew::sim {

inline constexpr std::uint64_t machine_memory = std::uint64_t{4} << 30U;

// Whether it is at or below /proc/PID, for a process that the caller's node does not have.
bool is_of_foreign_process(const Call& call, const std::string& path);

// Whether the real one is the same in each run: /proc/7/maps, /proc/7/fd/3.
bool is_steady_proc_file(const std::string& path);

// What the node has in place of a file such as /proc/meminfo or /proc/7/stat.
std::optional<std::string> proc_file_text(const Call& call, const std::string& path);

// Whether Linux can be built without it, so that programs only probe for it.
bool is_optional_proc_file(const std::string& path);

std::vector<ListedEntry> proc_listing(const Call& call);  // Of /proc itself.

}  // namespace clew::sim
