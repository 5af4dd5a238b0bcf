#include "harness/sim/net/socket.h"

#include <algorithm>
#include <cstring>

#include "harness/sim/net/internet.h"

namespace clew::sim {

Answer take_datagram(Call& call, Message& message, std::deque<Datagram>& queue) {
  const Datagram& first = queue.front();
  const std::size_t whole = first.bytes.size(), size = std::min(whole, size_of(message.buffers));
  call.scatter(message.buffers, 0, std::string_view(first.bytes).substr(0, size));
  message.peer = first.from;
  message.is_truncated = size < whole;
  if ((message.flags & MSG_PEEK) == 0) queue.pop_front();
  return (message.flags & MSG_TRUNC) != 0 ? whole : size;
}

Socket::Socket(Internet& of, int on_node, int its_family, int its_type)
    : OpenFile(O_RDWR | (its_type & SOCK_NONBLOCK)),
      net(of),
      node(on_node),
      family(its_family),
      kind(its_type & ~(SOCK_NONBLOCK | SOCK_CLOEXEC)) {}

Socket::~Socket() {
  if (is_bound_) net.ports.unbind(*this, file_);
}

Answer Socket::read(Call& call, const Buffers& to) {
  Message message{to};
  return size_of(to) == 0 ? 0 : receive(call, message);
}

int Socket::bind(const SocketAddress& address, const std::string& file) {
  if (is_bound_) return -EINVAL;
  const SocketAddress before = std::exchange(local, address);
  const int result = net.ports.bind(*this, file);
  if (result != 0) local = before;
  is_bound_ = result == 0;
  file_ = file;
  return result;
}

int Socket::bind_for(const SocketAddress& peer) {
  if (family != AF_INET) return 0;
  if (const int result = is_bound_ ? 0 : bind({}); result != 0) return result;
  if (local.ip == INADDR_ANY) local.ip = is_loopback(peer.ip) ? INADDR_LOOPBACK : ip_of(node);
  return 0;
}

bool Socket::has_option(int name) const {
  const auto found = options.find({SOL_SOCKET, name});
  return found != options.end() && std::ranges::any_of(found->second, std::identity());
}

Answer Socket::block(Call& call, int flags, int timeout_option) {
  if (call.deadline == forever && has_option(timeout_option)) {
    timeval timeout{};
    options.at({SOL_SOCKET, timeout_option})
        .copy(reinterpret_cast<char*>(&timeout), sizeof timeout);
    call.time_out_after(span_of(timeout));
  }
  return would_block(call, (flags & MSG_DONTWAIT) != 0);
}

}  // namespace clew::sim
