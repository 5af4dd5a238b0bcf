#pragma once

#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/types.h>

#include <cstdint>
#include <functional>
#include <span>
#include <string>

#include "harness/util/fd.h"

namespace clew {

// Linux passes neither sync() nor syncfs() on to an ordinary FUSE mount. So a seccomp filter stops
// a server at these two calls, and its disk saves everything before they go on.

// Installs that filter in this process, and sends its listener over `socket`. Async-signal-safe.
// False where the kernel refuses, as in a container that has such a listener itself.
bool hand_over_sync_calls(int socket);
bool can_hand_over_sync_calls();

#if defined(__aarch64__)
inline constexpr std::uint32_t own_audit_arch = AUDIT_ARCH_AARCH64;
#else
inline constexpr std::uint32_t own_audit_arch = AUDIT_ARCH_X86_64;
#endif

// The same for any filter. False where the kernel refuses.
bool hand_over_calls(std::span<const sock_filter> filter, int socket);

// For whoever has the listener of such a filter: leaves one call to the disk at `socket`.
bool forward_sync_call(int socket, const Fd& listener, seccomp_notif call);

// As recv(). Sets `listener` if the message is one of those above.
ssize_t receive_with_listener(int socket, std::span<char> buffer, Fd& listener);

// Runs `save` for each call that concerns `mountpoint`, until the server and its children are gone.
// The argument of `save` tells whether the caller has died meanwhile.
using SaveAll = std::function<void(const std::function<bool()>& is_gone)>;
void serve_sync_calls(const Fd& listener, const std::string& mountpoint, const SaveAll& save);
void serve_sync_call(const Fd& listener, const seccomp_notif& call, const std::string& mountpoint,
                     const SaveAll& save);

}  // namespace clew
