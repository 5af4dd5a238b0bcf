#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "harness/util/fd.h"

namespace raft {

struct Address {
  std::string host{};  // IPv4
  std::uint16_t port = 0;
};

Address parse_address(std::string_view text);  // "10.0.0.1:7000"; throws std::runtime_error.

// All non-blocking. Those that throw do so as std::runtime_error.
clew::Fd listen_on(const Address& address);
clew::Fd accept_one(const clew::Fd& listener);      // Empty: nobody is there.
clew::Fd begin_to_connect(const Address& address);  // Empty: it failed at once.
void drop_timeouts(const clew::Fd& socket);

// Appends what is there. False: the other side is gone.
bool receive_some(const clew::Fd& socket, std::string& bytes);
// Sends what fits, and takes it out of `bytes`. False: the other side is gone.
bool send_some(const clew::Fd& socket, std::string& bytes);

}  // namespace raft
