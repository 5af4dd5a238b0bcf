#pragma once

#include <cstdint>
#include <string>

#include "harness/clock.h"
#include "harness/util/fd.h"

namespace clew {

// A TCP connection to an IPv4 or IPv6 address, from the caller's network namespace:
// non-blocking, TCP_NODELAY. An empty Fd and `error`, an errno, when it was
// refused or not made in time (ETIMEDOUT): then nothing was sent.
Fd dial_tcp(const std::string& address, std::uint16_t port, Deadline deadline, int& error);
std::string dial_error_text(int error);  // "connection refused"

// An address as it stands in a URL, or before a port: an IPv6 one in brackets.
std::string url_host(const std::string& address);

// Until one of these events of poll() has come. False when the deadline came first.
bool await_socket(const Fd& socket, short events, Deadline deadline);

}  // namespace clew
