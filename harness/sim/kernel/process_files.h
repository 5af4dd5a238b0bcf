#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "harness/sim/kernel/process.h"

namespace clew::sim {

inline constexpr const char* mounts_text = "root / tmpfs rw 0 0\n";

// A file of /proc/ID such as "stat", where `id` is that of the process or of one of its threads.
std::optional<std::string> process_file_text(const Call& call, const Process& process, Tid id,
                                             std::string_view name);

}  // namespace clew::sim
