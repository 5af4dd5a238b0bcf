#include "harness/node/links/netfilter.h"

#include <sys/socket.h>

#include <cerrno>

#include "harness/error.h"

namespace clew::netfilter {

std::string message(int type, int flags, std::uint8_t family, std::uint16_t resource,
                    const std::string& content) {
  const nfgenmsg about{family, NFNETLINK_V0, htons(resource)};
  return netlink::message(type, NLM_F_REQUEST | flags, netlink::raw(about) + content);
}

Fd connect() {
  Fd socket(::socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_NETFILTER));
  const sockaddr_nl any{.nl_family = AF_NETLINK, .nl_pad = 0, .nl_pid = 0, .nl_groups = 0};
  if (!socket || ::bind(socket.get(), reinterpret_cast<const sockaddr*>(&any), sizeof any) != 0)
    throw EnvironmentError(errno_text("socket(NETLINK_NETFILTER)", errno));
  const timeval patience{.tv_sec = 5, .tv_usec = 0};
  ::setsockopt(socket.get(), SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience);
  return socket;
}

std::string address_bytes(const std::string& address) {
  char bytes[16];
  if (::inet_pton(AF_INET, address.c_str(), bytes) == 1) return {bytes, 4};
  if (::inet_pton(AF_INET6, address.c_str(), bytes) == 1) return {bytes, 16};
  throw EnvironmentError("'" + address + "' is not an IP address");
}

}  // namespace clew::netfilter
