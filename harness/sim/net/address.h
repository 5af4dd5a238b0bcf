#pragma once

#include <netinet/in.h>

#include <compare>
#include <cstdint>
#include <string>

namespace clew::sim {

// As in the lab: node n is 10.88.0.n, and the clients are 10.88.0.254.
inline constexpr std::uint32_t cluster_subnet = 10U << 24U | 88U << 16U, clients_host = 254;
inline constexpr int most_nodes = clients_host - 1;

constexpr std::uint32_t ip_of(int node) {
  return cluster_subnet | (node == 0 ? clients_host : static_cast<std::uint32_t>(node));
}
constexpr bool is_loopback(std::uint32_t ip) { return ip >> 24U == IN_LOOPBACKNET; }

// Of AF_INET, in host order, or of AF_UNIX.
struct SocketAddress {
  std::uint32_t ip = INADDR_ANY;
  std::uint16_t port = 0;
  std::string path{};  // An abstract name begins with a zero byte.

  auto operator<=>(const SocketAddress&) const = default;
};

}  // namespace clew::sim
