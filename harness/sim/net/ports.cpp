#include "harness/sim/net/ports.h"

#include <algorithm>

namespace clew::sim {
namespace {

constexpr unsigned first_ephemeral_port = 32768, ephemeral_ports = 28232;

bool may_share_port(const Socket& one, const Socket& other) {
  const auto both_have = [&](int option) {
    return one.has_option(option) && other.has_option(option);
  };
  const bool overlap =
      one.local.ip == other.local.ip || one.local.ip == INADDR_ANY || other.local.ip == INADDR_ANY;
  return !overlap || both_have(SO_REUSEPORT) || (both_have(SO_REUSEADDR) && !other.is_listening());
}

}  // namespace

int Ports::bind(Socket& socket, const std::string& file) {
  if (socket.family == AF_UNIX) {
    // A path is taken as long as its file exists, which the caller has made sure of.
    const auto [it, is_new] = names_.try_emplace(name_of(socket.node, file), &socket);
    if (!is_new && !file.starts_with('/')) return -EADDRINUSE;
    it->second = &socket;
    return 0;
  }
  SocketAddress& address = socket.local;
  if (address.ip != INADDR_ANY && !is_loopback(address.ip) && address.ip != ip_of(socket.node))
    return -EADDRNOTAVAIL;
  for (unsigned tries = 0; address.port == 0 && tries < ephemeral_ports; ++tries) {
    const auto port = static_cast<std::uint16_t>(
        first_ephemeral_port + ephemeral_counts_[socket.node]++ % ephemeral_ports);
    if (!ports_.contains({socket.node, socket.kind, port})) address.port = port;
  }
  if (address.port == 0 || is_taken(socket)) return -EADDRINUSE;
  ports_.emplace(Port{socket.node, socket.kind, address.port}, &socket);
  return 0;
}

void Ports::unbind(const Socket& socket, const std::string& file) {
  if (socket.family == AF_UNIX) {
    const auto name = names_.find(name_of(socket.node, file));
    if (name != names_.end() && name->second == &socket) names_.erase(name);
    return;
  }
  const auto [first, last] = ports_.equal_range({socket.node, socket.kind, socket.local.port});
  ports_.erase(std::find_if(first, last, [&](const auto& it) { return it.second == &socket; }));
}

bool Ports::can_listen(const Socket& socket) const {
  return socket.family == AF_UNIX || !is_taken(socket);
}

bool Ports::is_taken(const Socket& socket) const {
  const auto [first, last] = ports_.equal_range({socket.node, socket.kind, socket.local.port});
  return std::any_of(first, last, [&](const auto& it) {
    return it.second != &socket && !may_share_port(socket, *it.second);
  });
}

Socket* Ports::receiver(int node, int kind, const SocketAddress& to) const {
  Socket* any_address = nullptr;
  for (auto [it, last] = ports_.equal_range({node, kind, to.port}); it != last; ++it) {
    Socket* socket = it->second;
    if (kind == SOCK_STREAM && !socket->is_listening()) continue;
    if (socket->local.ip == to.ip) return socket;
    if (socket->local.ip == INADDR_ANY && any_address == nullptr) any_address = socket;
  }
  return any_address;
}

Socket* Ports::receiver(int node, const std::string& file) const {
  const auto found = names_.find(name_of(node, file));
  return found == names_.end() ? nullptr : found->second;
}

// The nodes share their file system, but not their abstract names.
Ports::Name Ports::name_of(int node, const std::string& file) {
  return {file.starts_with('/') ? 0 : node, file};
}

}  // namespace clew::sim
