#pragma once

#include "harness/sim/net/socket.h"

namespace clew::sim {

// setsockopt and getsockopt. An option that only tunes the network is stored and has no effect.
Answer set_socket_option(Call& call, Socket& socket, int level, int name, Address value,
                         socklen_t size);
Answer get_socket_option(Call& call, Socket& socket, int level, int name, Address value,
                         Address size);

}  // namespace clew::sim
