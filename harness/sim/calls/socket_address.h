#pragma once

#include "harness/sim/net/socket.h"

namespace clew::sim {

// A sockaddr in a guest's memory. Both throw CallError.
SocketAddress get_socket_address(const Call& call, const Socket& socket, Address from,
                                 socklen_t size);
// Cuts it to `room` bytes, and returns its whole size.
socklen_t put_socket_address(const Call& call, int family, const SocketAddress& address, Address to,
                             socklen_t room);

}  // namespace clew::sim
