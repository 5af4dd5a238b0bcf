#include "harness/sim/net/socket_options.h"

#include <netinet/tcp.h>

#include <algorithm>

#include "harness/sim/kernel/process.h"

namespace clew::sim {
namespace {

constexpr socklen_t longest_option = 256;

template <class T>
std::string option_bytes(const T& value) {
  return {reinterpret_cast<const char*>(&value), sizeof value};
}

bool has_level(const Socket& socket, int level) {
  const int own = socket.kind == SOCK_STREAM ? IPPROTO_TCP : IPPROTO_UDP;
  return level == SOL_SOCKET || (socket.family == AF_INET && (level == IPPROTO_IP || level == own));
}

std::string socket_level_option(const Call& call, Socket& socket, int name) {
  switch (name) {
    case SO_ERROR: return option_bytes(socket.take_error());
    case SO_TYPE: return option_bytes(socket.kind);
    case SO_DOMAIN: return option_bytes(socket.family);
    case SO_PROTOCOL:
      return option_bytes<int>(socket.family == AF_UNIX     ? IPPROTO_IP
                               : socket.kind == SOCK_STREAM ? IPPROTO_TCP
                                                            : IPPROTO_UDP);
    case SO_ACCEPTCONN: return option_bytes(socket.is_listening() ? 1 : 0);
    case SO_SNDBUF:
    case SO_RCVBUF: return option_bytes(212'992);
    case SO_RCVLOWAT:
    case SO_SNDLOWAT: return option_bytes(1);
    case SO_LINGER: return option_bytes(linger{});
    case SO_RCVTIMEO:
    case SO_SNDTIMEO: return option_bytes(timeval{});
    case SO_PEERCRED: return option_bytes(ucred{call.process.id, ::getuid(), ::getgid()});
    default: return option_bytes(0);
  }
}

std::string default_option(const Call& call, Socket& socket, int level, int name) {
  if (level == SOL_SOCKET) return socket_level_option(call, socket, name);
  if (level == IPPROTO_IP) return name == IP_OPTIONS ? "" : option_bytes(name == IP_TTL ? 64 : 0);
  if (level == IPPROTO_TCP && name == TCP_INFO) {
    tcp_info info{};
    info.tcpi_state = socket.is_listening() ? TCP_LISTEN
                      : socket.peer()       ? TCP_ESTABLISHED
                                            : TCP_CLOSE;
    return option_bytes(info);
  }
  return option_bytes(level == IPPROTO_TCP && name == TCP_MAXSEG ? 8948 : 0);
}

}  // namespace

Answer set_socket_option(Call& call, Socket& socket, int level, int name, Address value,
                         socklen_t size) {
  if (!has_level(socket, level)) return socket.family == AF_UNIX ? -EOPNOTSUPP : -ENOPROTOOPT;
  if (size > longest_option || (level != IPPROTO_IP && size < sizeof(int))) return -EINVAL;
  if (level == IPPROTO_IP && (name == IP_ADD_MEMBERSHIP || name == MCAST_JOIN_GROUP))
    return -ENODEV;
  if (level == SOL_SOCKET && (name == SO_ZEROCOPY || name == SO_RCVLOWAT || name == SO_PASSCRED))
    return -ENOPROTOOPT;
  std::string bytes = call.gather(one_buffer(value, size), 0, size);
  if (level == SOL_SOCKET && (name == SO_SNDBUF || name == SO_RCVBUF))  // As Linux reports them.
    bytes = option_bytes(2 * std::clamp(call.get<int>(value), 2304, 212'992));
  socket.options[{level, name}] = std::move(bytes);
  return 0;
}

Answer get_socket_option(Call& call, Socket& socket, int level, int name, Address value,
                         Address size) {
  if (!has_level(socket, level)) return -EOPNOTSUPP;
  const auto room = call.get<int>(size);
  if (room < 0) return -EINVAL;
  const auto stored = socket.options.find({level, name});
  const std::string bytes =
      (stored != socket.options.end() ? stored->second : default_option(call, socket, level, name))
          .substr(0, static_cast<std::size_t>(room));
  call.write(value, bytes.data(), bytes.size());
  call.put(size, static_cast<socklen_t>(bytes.size()));
  return 0;
}

}  // namespace clew::sim
