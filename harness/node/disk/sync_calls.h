#pragma once

#include <sys/types.h>

#include <functional>
#include <span>
#include <string>

#include "harness/util/fd.h"

namespace clew {

// Linux passes neither sync() nor syncfs() on to an ordinary FUSE mount. So a seccomp filter stops
// a server at these two calls, and its disk saves everything before they go on.

// Installs that filter in this process, and sends its listener over `socket`. Async-signal-safe.
// Does nothing where the kernel refuses, as in a container that has such a listener itself.
void hand_over_sync_calls(int socket);

// As recv(). Sets `listener` if the message is that of hand_over_sync_calls().
ssize_t receive_with_listener(int socket, std::span<char> buffer, Fd& listener);

// Runs `save` for each call that concerns `mountpoint`, until the server and its children are gone.
// The argument of `save` tells whether the caller has died meanwhile.
using SaveAll = std::function<void(const std::function<bool()>& is_gone)>;
void serve_sync_calls(const Fd& listener, const std::string& mountpoint, const SaveAll& save);

}  // namespace clew
