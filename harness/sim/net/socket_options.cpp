#include "harness/sim/net/socket_options.h"

#include <netinet/tcp.h>

#include <algorithm>
#include <array>
#include <climits>

#include "harness/sim/kernel/kernel.h"

namespace clew::sim {
namespace {

constexpr socklen_t longest_option = 256;

enum class Treatment : std::uint8_t { modelled, harmless, refused, unmodelled };

struct KnownOption {
  int level = 0, name = 0;
  const char* text = nullptr;
  Treatment treatment = Treatment::unmodelled;
  int least = INT_MIN, most = INT_MAX;  // Linux gives EINVAL for other values.
};

KnownOption known_option(int level, int name) {
  using enum Treatment;
  static constexpr auto all = std::to_array<KnownOption>({
      {SOL_SOCKET, SO_ACCEPTCONN, "SO_ACCEPTCONN", modelled},
      {SOL_SOCKET, SO_DOMAIN, "SO_DOMAIN", modelled},
      {SOL_SOCKET, SO_ERROR, "SO_ERROR", modelled},
      {SOL_SOCKET, SO_KEEPALIVE, "SO_KEEPALIVE", modelled},
      {SOL_SOCKET, SO_LINGER, "SO_LINGER", modelled},
      {SOL_SOCKET, SO_PROTOCOL, "SO_PROTOCOL", modelled},
      {SOL_SOCKET, SO_RCVBUF, "SO_RCVBUF", modelled},
      {SOL_SOCKET, SO_RCVTIMEO, "SO_RCVTIMEO", modelled},
      {SOL_SOCKET, SO_REUSEADDR, "SO_REUSEADDR", modelled},
      {SOL_SOCKET, SO_REUSEPORT, "SO_REUSEPORT", modelled},
      {SOL_SOCKET, SO_SNDBUF, "SO_SNDBUF", modelled},
      {SOL_SOCKET, SO_SNDTIMEO, "SO_SNDTIMEO", modelled},
      {SOL_SOCKET, SO_TYPE, "SO_TYPE", modelled},
      {IPPROTO_TCP, TCP_KEEPCNT, "TCP_KEEPCNT", modelled, 1, 127},
      {IPPROTO_TCP, TCP_KEEPIDLE, "TCP_KEEPIDLE", modelled, 1, 32767},
      {IPPROTO_TCP, TCP_KEEPINTVL, "TCP_KEEPINTVL", modelled, 1, 32767},
      {IPPROTO_TCP, TCP_SYNCNT, "TCP_SYNCNT", modelled, 1, 127},
      {IPPROTO_TCP, TCP_USER_TIMEOUT, "TCP_USER_TIMEOUT", modelled, 0},
      // They only move a segment in time or cut it elsewhere, as any link may.
      {IPPROTO_TCP, TCP_CONGESTION, "TCP_CONGESTION", harmless},
      {IPPROTO_TCP, TCP_CORK, "TCP_CORK", harmless},
      {IPPROTO_TCP, TCP_MAXSEG, "TCP_MAXSEG", harmless},
      {IPPROTO_TCP, TCP_NODELAY, "TCP_NODELAY", harmless},
      {IPPROTO_TCP, TCP_QUICKACK, "TCP_QUICKACK", harmless},
      // For routers and queues, of which the lab has none either.
      {SOL_SOCKET, SO_DONTROUTE, "SO_DONTROUTE", harmless},
      {SOL_SOCKET, SO_MARK, "SO_MARK", harmless},
      {SOL_SOCKET, SO_PRIORITY, "SO_PRIORITY", harmless},
      {IPPROTO_IP, IP_MTU_DISCOVER, "IP_MTU_DISCOVER", harmless},
      {IPPROTO_IP, IP_OPTIONS, "IP_OPTIONS", harmless},
      {IPPROTO_IP, IP_TOS, "IP_TOS", harmless},
      {IPPROTO_IP, IP_TTL, "IP_TTL", harmless},
      // They save processor time or port numbers.
      {SOL_SOCKET, SO_BUSY_POLL, "SO_BUSY_POLL", harmless},
      {SOL_SOCKET, SO_INCOMING_CPU, "SO_INCOMING_CPU", harmless},
      {IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, "IP_BIND_ADDRESS_NO_PORT", harmless},
      // What they prepare is refused: broadcasts, multicasts, MSG_OOB and MSG_FASTOPEN.
      {SOL_SOCKET, SO_BROADCAST, "SO_BROADCAST", harmless},
      {SOL_SOCKET, SO_OOBINLINE, "SO_OOBINLINE", harmless},
      {IPPROTO_IP, IP_MULTICAST_ALL, "IP_MULTICAST_ALL", harmless},
      {IPPROTO_IP, IP_MULTICAST_IF, "IP_MULTICAST_IF", harmless},
      {IPPROTO_IP, IP_MULTICAST_LOOP, "IP_MULTICAST_LOOP", harmless},
      {IPPROTO_IP, IP_MULTICAST_TTL, "IP_MULTICAST_TTL", harmless},
      {IPPROTO_TCP, TCP_FASTOPEN, "TCP_FASTOPEN", harmless},
      {SOL_SOCKET, SO_PASSCRED, "SO_PASSCRED", refused},
      {SOL_SOCKET, SO_RCVLOWAT, "SO_RCVLOWAT", refused},
      {SOL_SOCKET, SO_ZEROCOPY, "SO_ZEROCOPY", refused},
      {IPPROTO_IP, IP_ADD_MEMBERSHIP, "IP_ADD_MEMBERSHIP", refused},
      {IPPROTO_IP, MCAST_JOIN_GROUP, "MCAST_JOIN_GROUP", refused},
      // These are here only for their names.
      {SOL_SOCKET, SO_BINDTODEVICE, "SO_BINDTODEVICE"},
      {SOL_SOCKET, SO_PEERCRED, "SO_PEERCRED"},
      {SOL_SOCKET, SO_TIMESTAMP, "SO_TIMESTAMP"},
      {IPPROTO_IP, IP_FREEBIND, "IP_FREEBIND"},
      {IPPROTO_IP, IP_PKTINFO, "IP_PKTINFO"},
      {IPPROTO_IP, IP_RECVERR, "IP_RECVERR"},
      {IPPROTO_IP, IP_RECVTOS, "IP_RECVTOS"},
      {IPPROTO_IP, IP_RECVTTL, "IP_RECVTTL"},
      {IPPROTO_TCP, TCP_DEFER_ACCEPT, "TCP_DEFER_ACCEPT"},
      {IPPROTO_TCP, TCP_FASTOPEN_CONNECT, "TCP_FASTOPEN_CONNECT"},
      {IPPROTO_TCP, TCP_INFO, "TCP_INFO"},
      {IPPROTO_TCP, TCP_LINGER2, "TCP_LINGER2"},
      {IPPROTO_TCP, TCP_NOTSENT_LOWAT, "TCP_NOTSENT_LOWAT"},
      {IPPROTO_TCP, TCP_WINDOW_CLAMP, "TCP_WINDOW_CLAMP"},
  });
  const auto* found = std::ranges::find_if(
      all, [&](const KnownOption& it) { return it.level == level && it.name == name; });
  return found == all.end() ? KnownOption{level, name} : *found;
}

std::string option_text(const KnownOption& option) {
  return "the socket option " +
         (option.text != nullptr
              ? option.text
              : std::to_string(option.name) + " of level " + std::to_string(option.level));
}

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
    case SO_PEERCRED:
      return option_bytes(ucred{call.process.id, call.process.credentials.user.effective,
                                call.process.credentials.group.effective});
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
  constexpr TcpOptions usual;
  const auto in_seconds = [](Nanos span) {
    return static_cast<int>(span / std::chrono::seconds(1));
  };
  switch (level == IPPROTO_TCP ? name : 0) {
    case TCP_MAXSEG: return option_bytes(8948);
    case TCP_KEEPIDLE: return option_bytes(in_seconds(usual.keepalive_idle));
    case TCP_KEEPINTVL: return option_bytes(in_seconds(usual.keepalive_interval));
    case TCP_KEEPCNT: return option_bytes(usual.keepalive_probes);
    case TCP_SYNCNT: return option_bytes(usual.syn_retries);
    default: return option_bytes(0);
  }
}

// Of a modelled option, the values and kinds of socket that are not. A small buffer for UDP only
// loses datagrams, as any link may.
void note_unmodelled_value(Call& call, const Socket& socket, int name, Address value,
                           socklen_t size) {
  if ((name == SO_SNDBUF || name == SO_RCVBUF) && socket.family == AF_UNIX)
    call.kernel.unmodelled.note(socket.node, "the buffer size of a Unix socket");
  if (name != SO_LINGER) return;
  if (size < sizeof(linger)) throw CallError{EINVAL};
  if (const auto it = call.get<linger>(value); it.l_onoff != 0 && it.l_linger != 0)
    call.kernel.unmodelled.note(socket.node, "a close that waits for SO_LINGER");
}

}  // namespace

Answer set_socket_option(Call& call, Socket& socket, int level, int name, Address value,
                         socklen_t size) {
  if (!has_level(socket, level)) return socket.family == AF_UNIX ? -EOPNOTSUPP : -ENOPROTOOPT;
  if (size > longest_option || (level != IPPROTO_IP && size < sizeof(int))) return -EINVAL;
  const KnownOption option = known_option(level, name);
  if (option.treatment == Treatment::refused)
    return call.refuse(option_text(option), level == IPPROTO_IP ? ENODEV : ENOPROTOOPT);
  if (level == SOL_SOCKET) note_unmodelled_value(call, socket, name, value, size);
  if (level == IPPROTO_TCP)
    if (const int number = call.get<int>(value); number < option.least || number > option.most)
      return -EINVAL;
  std::string bytes = call.gather(one_buffer(value, size), 0, size);
  // To turn it off asks for what the simulator does anyway.
  if (option.treatment == Treatment::unmodelled && std::ranges::any_of(bytes, std::identity()))
    call.kernel.unmodelled.note(socket.node, option_text(option));
  if (level == SOL_SOCKET && (name == SO_SNDBUF || name == SO_RCVBUF))  // As Linux reports them.
    bytes = option_bytes(2 * std::clamp(call.get<int>(value), 2304, 212'992));
  socket.options[{level, name}] = std::move(bytes);
  socket.apply_options();
  return 0;
}

Answer get_socket_option(Call& call, Socket& socket, int level, int name, Address value,
                         Address size) {
  if (!has_level(socket, level)) return -EOPNOTSUPP;
  const auto room = call.get<int>(size);
  if (room < 0) return -EINVAL;
  // An option that was never set reads as off, which is true. These two report on the kernel.
  if ((level == IPPROTO_TCP && name == TCP_INFO) || (level == SOL_SOCKET && name == SO_PEERCRED))
    call.kernel.unmodelled.note(socket.node, option_text(known_option(level, name)));
  const auto stored = socket.options.find({level, name});
  const std::string bytes =
      (stored != socket.options.end() ? stored->second : default_option(call, socket, level, name))
          .substr(0, static_cast<std::size_t>(room));
  call.write(value, bytes.data(), bytes.size());
  call.put(size, static_cast<socklen_t>(bytes.size()));
  return 0;
}

TcpOptions tcp_options_of(const Socket& socket) {
  TcpOptions tcp;
  for (const auto& [option, bytes] : socket.options) {
    int value = 0;
    bytes.copy(reinterpret_cast<char*>(&value), sizeof value);
    const auto is = [&asked = option](int level, int name) {
      return asked == std::pair(level, name);
    };
    if (is(SOL_SOCKET, SO_KEEPALIVE)) tcp.keeps_alive = value != 0;
    if (is(SOL_SOCKET, SO_SNDBUF)) tcp.send_buffer = static_cast<std::size_t>(value);
    if (is(SOL_SOCKET, SO_RCVBUF)) tcp.receive_buffer = static_cast<std::size_t>(value);
    if (is(IPPROTO_TCP, TCP_USER_TIMEOUT)) tcp.user_timeout = std::chrono::milliseconds(value);
    if (is(IPPROTO_TCP, TCP_KEEPIDLE)) tcp.keepalive_idle = std::chrono::seconds(value);
    if (is(IPPROTO_TCP, TCP_KEEPINTVL)) tcp.keepalive_interval = std::chrono::seconds(value);
    if (is(IPPROTO_TCP, TCP_KEEPCNT)) tcp.keepalive_probes = value;
    if (is(IPPROTO_TCP, TCP_SYNCNT)) tcp.syn_retries = value;
  }
  return tcp;
}

}  // namespace clew::sim
