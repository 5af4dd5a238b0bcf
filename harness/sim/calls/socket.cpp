// Sockets. None is real.

#include <linux/netlink.h>
#include <sys/syscall.h>

#include <filesystem>

#include "harness/sim/calls/control_messages.h"
#include "harness/sim/calls/socket_address.h"
#include "harness/sim/containers.h"
#include "harness/sim/kernel/call_table.h"
#include "harness/sim/kernel/kernel.h"
#include "harness/sim/net/datagram_socket.h"
#include "harness/sim/net/route_socket.h"
#include "harness/sim/net/socket_options.h"
#include "harness/sim/net/stream_socket.h"
#include "harness/sim/net/unix_datagram_socket.h"

namespace clew::sim {
namespace {

constexpr int socket_flags = SOCK_NONBLOCK | SOCK_CLOEXEC;

// Gives `handler` the emulated socket of the first argument, and passes other descriptors on.
template <auto handler>
struct OnSocket;
template <class... Arguments, Answer (*handler)(Call&, Socket&, Arguments...)>
struct OnSocket<handler> {
  static Answer handle(Call& call, int fd, Arguments... arguments) {
    auto* socket = dynamic_cast<Socket*>(emulated_file(call, fd));
    return socket == nullptr ? pass_on : handler(call, *socket, arguments...);
  }
};

std::shared_ptr<Socket> make_socket(Call& call, int family, int type, int protocol) {
  const int kind = type & ~socket_flags;
  Internet& net = call.kernel.net;
  if (family == AF_UNIX) {
    if (kind == SOCK_DGRAM)
      return std::make_shared<UnixDatagramSocket>(net, call.process.node, family, type);
    if (kind != SOCK_STREAM && kind != SOCK_SEQPACKET) throw CallError{ESOCKTNOSUPPORT};
    return std::make_shared<StreamSocket>(net, call.process.node, family, type);
  }
  if (family == AF_NETLINK) {
    if (protocol == NETLINK_ROUTE)
      return std::make_shared<RouteSocket>(net, call.process.node, type);
    throw CallError{
        -call.refuse("the netlink family " + std::to_string(protocol), EPROTONOSUPPORT)};
  }
  if (family != AF_INET) {
    const std::string what =
        family == AF_INET6 ? "IPv6" : "the address family " + std::to_string(family);
    throw CallError{-call.refuse(what, EAFNOSUPPORT)};
  }
  call.process.fallbacks.emplace("IPv6");
  if (kind == SOCK_STREAM && (protocol == 0 || protocol == IPPROTO_TCP))
    return std::make_shared<StreamSocket>(net, call.process.node, family, type);
  if (kind == SOCK_DGRAM && (protocol == 0 || protocol == IPPROTO_UDP))
    return std::make_shared<DatagramSocket>(net, call.process.node, family, type);
  throw CallError{
      -call.refuse("protocols besides TCP and UDP", kind == SOCK_RAW ? EPERM : EPROTONOSUPPORT)};
}

Answer sys_socket(Call& call, int family, int type, int protocol) {
  return add_descriptor(call, make_socket(call, family, type, protocol),
                        (type & SOCK_CLOEXEC) != 0);
}

Answer sys_socketpair(Call& call, int family, int type, int /*protocol*/, Address to) {
  if (family != AF_UNIX) return -EOPNOTSUPP;
  if ((type & ~socket_flags) == SOCK_DGRAM)
    call.note_unmodelled("the closing of a datagram socket pair");
  const int node = call.process.node;
  const auto connection = std::make_shared<Connection>(call.kernel.net, node, node, false);
  std::array<int, 2> fds{};
  for (const Side side : {client_side, server_side}) {
    const auto socket = std::make_shared<StreamSocket>(call.kernel.net, node, family, type);
    socket->attach(connection, side);
    fds[side] = add_descriptor(call, socket, (type & SOCK_CLOEXEC) != 0);
  }
  call.put(to, fds);
  return 0;
}

// What tells one Unix socket from another: an abstract name, or the canonical path of its file.
std::string unix_identity(const Call& call, const std::string& path) {
  if (path.empty()) throw CallError{EINVAL};
  if (path.starts_with('\0')) return path;
  std::error_code error;
  const std::string file =
      std::filesystem::canonical(path_for_supervisor(call, AT_FDCWD, path), error);
  if (error) throw CallError{error.value()};
  return path_behind_mounts(file);
}

SocketAddress get_peer_address(const Call& call, const Socket& socket, Address from,
                               socklen_t size) {
  SocketAddress address = get_socket_address(call, socket, from, size);
  if (socket.family == AF_UNIX) address.path = unix_identity(call, address.path);
  return address;
}

Answer sys_bind(Call& call, Socket& socket, Address from, socklen_t size) {
  SocketAddress address = get_socket_address(call, socket, from, size);
  if (socket.family == AF_INET) return socket.bind(address);
  if (socket.family == AF_NETLINK) return 0;  // No interface changes, so no group has news.
  if (socket.is_bound()) return -EINVAL;
  if (address.path.empty())  // Five digits, as Linux gives.
    address.path = '\0' + std::to_string(100'000 + call.kernel.calls % 100'000).substr(1);
  if (!address.path.starts_with('\0') &&
      ::mknod(path_for_supervisor(call, AT_FDCWD, address.path, LastLink::keep).c_str(),
              S_IFSOCK | (ACCESSPERMS & ~call.process.umask), 0) != 0)
    return errno == EEXIST ? -EADDRINUSE : -errno;
  return socket.bind(address, unix_identity(call, address.path));
}

Answer sys_connect(Call& call, Socket& socket, Address from, socklen_t size) {
  return socket.connect(call, get_peer_address(call, socket, from, size));
}

Answer sys_listen(Call& /*call*/, Socket& socket, unsigned backlog) {
  auto* stream = dynamic_cast<StreamSocket*>(&socket);
  return stream == nullptr ? -EOPNOTSUPP : stream->listen(backlog);
}

void put_name(const Call& call, const Socket& socket, const SocketAddress& address, Address to,
              Address size) {
  call.put(size, put_socket_address(call, socket.family, address, to, call.get<socklen_t>(size)));
}

Answer sys_accept4(Call& call, Socket& socket, Address to, Address size, int flags) {
  auto* listener = dynamic_cast<StreamSocket*>(&socket);
  if (listener == nullptr) return -EOPNOTSUPP;
  if ((flags & ~socket_flags) != 0) return -EINVAL;
  std::shared_ptr<StreamSocket> accepted;
  const Answer answer = listener->accept(call, flags, accepted);
  if (!accepted) return answer;
  if (to != 0) put_name(call, socket, accepted->peer_address(), to, size);
  return add_descriptor(call, accepted, (flags & SOCK_CLOEXEC) != 0);
}

Answer sys_accept(Call& call, Socket& socket, Address to, Address size) {
  return sys_accept4(call, socket, to, size, 0);
}

Answer sys_getsockname(Call& call, Socket& socket, Address to, Address size) {
  put_name(call, socket, socket.local, to, size);
  return 0;
}

Answer sys_getpeername(Call& call, Socket& socket, Address to, Address size) {
  const std::optional<SocketAddress> peer = socket.peer();
  if (!peer) return -ENOTCONN;
  put_name(call, socket, *peer, to, size);
  return 0;
}

Answer sys_shutdown(Call& /*call*/, Socket& socket, int how) {
  return how < SHUT_RD || how > SHUT_RDWR ? -EINVAL : socket.shutdown(how);
}

// ---- Data ----

// Of the other flags, MSG_MORE on a stream, MSG_EOR, MSG_CONFIRM and MSG_DONTROUTE are hints, and
// Linux too ignores MSG_ZEROCOPY without its socket option.
Answer send_to(Call& call, Socket& socket, Message message, Address to, socklen_t size) {
  if ((message.flags & (MSG_OOB | MSG_FASTOPEN)) != 0)
    throw Unsupported("sends with MSG_OOB or MSG_FASTOPEN");
  if (to != 0 && size != 0) message.peer = get_peer_address(call, socket, to, size);
  return socket.send(call, message);
}

Answer sys_sendto(Call& call, Socket& socket, Address bytes, std::size_t count, int flags,
                  Address to, socklen_t size) {
  return send_to(call, socket, {one_buffer(bytes, count), flags}, to, size);
}

Buffers buffers_of(const Call& call, const msghdr& header) {
  return call.get_buffers(reinterpret_cast<Address>(header.msg_iov), header.msg_iovlen);
}

Answer sys_sendmsg(Call& call, Socket& socket, Address from, int flags) {
  const auto header = call.get<msghdr>(from);
  Message message{buffers_of(call, header), flags};
  if (header.msg_controllen != 0) {
    if (socket.family != AF_UNIX) {
      call.note_unmodelled("control messages of sendmsg");
    } else if (socket.kind == SOCK_STREAM) {
      message.files = get_passed_files(call, header);
    } else {
      throw Unsupported("sends descriptors or credentials in a datagram");
    }
  }
  return send_to(call, socket, std::move(message), reinterpret_cast<Address>(header.msg_name),
                 header.msg_namelen);
}

Answer receive_from(Call& call, Socket& socket, Message& message) {
  if ((message.flags & MSG_ERRQUEUE) != 0) return -EAGAIN;
  return (message.flags & MSG_OOB) != 0 ? -EINVAL : socket.receive(call, message);
}

socklen_t put_sender(const Call& call, const Socket& socket, const Message& message, Address to,
                     socklen_t room) {
  const bool is_named = message.peer && (socket.family != AF_UNIX || !message.peer->path.empty());
  return to != 0 && is_named ? put_socket_address(call, socket.family, *message.peer, to, room) : 0;
}

Answer sys_recvfrom(Call& call, Socket& socket, Address bytes, std::size_t count, int flags,
                    Address sender, Address size) {
  Message message{one_buffer(bytes, count), flags};
  const Answer answer = receive_from(call, socket, message);
  if (answer.kind == Answer::Kind::result && !answer.is_error() && sender != 0)
    call.put(size, put_sender(call, socket, message, sender, call.get<socklen_t>(size)));
  return answer;
}

Answer sys_recvmsg(Call& call, Socket& socket, Address at, int flags) {
  auto header = call.get<msghdr>(at);
  Message message{buffers_of(call, header), flags};
  const Answer answer = receive_from(call, socket, message);
  if (answer.kind != Answer::Kind::result || answer.is_error()) return answer;
  header.msg_namelen = put_sender(call, socket, message, reinterpret_cast<Address>(header.msg_name),
                                  header.msg_namelen);
  header.msg_flags = message.is_truncated ? MSG_TRUNC : 0;
  put_passed_files(call, message.files, header, (flags & MSG_CMSG_CLOEXEC) != 0);
  call.put(at, header);
  return answer;
}

// Only the first message, as the calls allow.
template <Answer (*one)(Call&, Socket&, Address, int)>
Answer first_message(Call& call, Socket& socket, Address at, unsigned count, int flags) {
  if (count == 0) return 0;
  const Answer answer = one(call, socket, at, flags & ~MSG_WAITFORONE);
  if (answer.kind != Answer::Kind::result || answer.is_error()) return answer;
  call.put(at + offsetof(mmsghdr, msg_len), static_cast<unsigned>(answer.value));
  return 1;
}

template <auto handler>
void emulate_on_socket(CallTable& table, long number) {
  table.emulate<OnSocket<handler>::handle>(number, Scope::by_descriptor);
}

}  // namespace

void add_socket_calls(CallTable& table) {
  table.emulate<sys_socket>(SYS_socket);
  table.emulate<sys_socketpair>(SYS_socketpair);
  emulate_on_socket<sys_bind>(table, SYS_bind);
  emulate_on_socket<sys_connect>(table, SYS_connect);
  emulate_on_socket<sys_listen>(table, SYS_listen);
  emulate_on_socket<sys_accept>(table, SYS_accept);
  emulate_on_socket<sys_accept4>(table, SYS_accept4);
  emulate_on_socket<sys_getsockname>(table, SYS_getsockname);
  emulate_on_socket<sys_getpeername>(table, SYS_getpeername);
  emulate_on_socket<sys_shutdown>(table, SYS_shutdown);
  emulate_on_socket<set_socket_option>(table, SYS_setsockopt);
  emulate_on_socket<get_socket_option>(table, SYS_getsockopt);
  emulate_on_socket<sys_sendto>(table, SYS_sendto);
  emulate_on_socket<sys_sendmsg>(table, SYS_sendmsg);
  emulate_on_socket<first_message<sys_sendmsg>>(table, SYS_sendmmsg);
  emulate_on_socket<sys_recvfrom>(table, SYS_recvfrom);
  emulate_on_socket<sys_recvmsg>(table, SYS_recvmsg);
  emulate_on_socket<first_message<sys_recvmsg>>(table, SYS_recvmmsg);
}

}  // namespace clew::sim
