#pragma once

#include <vector>

namespace clew::sim {

// Installs the seccomp filter that every guest inherits, and returns its listener, or -errno.
// `native_calls` pass, calls that create a thread or a process stop for ptrace, and all others
// become notifications.
int install_filter(const std::vector<long>& native_calls);

}  // namespace clew::sim
