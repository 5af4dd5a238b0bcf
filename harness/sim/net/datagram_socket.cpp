#include "harness/sim/net/datagram_socket.h"

#include "harness/sim/net/internet.h"

namespace clew::sim {
namespace {

constexpr std::size_t largest_datagram = 65'507, most_received_datagrams = 256;

}  // namespace

std::uint32_t DatagramSocket::readiness() {
  return EPOLLOUT | EPOLLWRNORM | (error_ != 0 ? EPOLLERR : 0U) |
         (received_.empty() && !has_shut_down_ ? 0U : EPOLLIN | EPOLLRDNORM);
}

long DatagramSocket::readable_bytes() const {
  return received_.empty() ? 0 : std::ssize(received_.front().bytes);
}

Answer DatagramSocket::connect(Call& /*call*/, const SocketAddress& to) {
  const Internet::Route route = net.route(node, to);
  if (route.error != 0) return -route.error;
  peer_ = route.address;
  return bind_for(route.address);
}

Answer DatagramSocket::send(Call& call, const Message& message) {
  if (!message.peer && !peer_) return -EDESTADDRREQ;
  const std::size_t size = size_of(message.buffers);
  if (size > largest_datagram) return -EMSGSIZE;
  const Internet::Route route = net.route(node, message.peer ? *message.peer : *peer_);
  if (route.error != 0) return -route.error;
  if (route.address.port == 0) return -EINVAL;
  if (error_ != 0) return -take_error();
  if (!may_send_) return -EPIPE;
  if ((message.flags & MSG_MORE) != 0) net.unmodelled.note(node, "MSG_MORE on a UDP socket");
  if (const int error = is_bound() ? 0 : bind({}); error != 0) return error;
  Datagram datagram{local, call.gather(message.buffers, 0, size)};
  if (local.ip == INADDR_ANY)
    datagram.from.ip = is_loopback(route.address.ip) ? INADDR_LOOPBACK : ip_of(node);
  net.trace.add(node, datagram.bytes);
  auto deliver = [&net = net, from = node, route, datagram = std::move(datagram)] {
    arrive(net, from, *route.node, route.address, datagram);
  };
  if (route.node == node) {
    deliver();
  } else if (route.node) {
    ActivityRecorder* activity = net.activity.get();
    const std::uint64_t id = activity ? activity->see_datagram(node, *route.node, size) : 0;
    net.links.send(net.datagram_lane(node, *route.node), size,
                   [activity, id, deliver = std::move(deliver)] {
                     if (activity != nullptr) activity->see_end(id);
                     deliver();
                   });
  }
  return size;
}

void DatagramSocket::arrive(Internet& net, int from_node, int node, const SocketAddress& to,
                            const Datagram& datagram) {
  auto* socket = static_cast<DatagramSocket*>(net.ports.receiver(node, SOCK_DGRAM, to));
  if (socket != nullptr && socket->peer_.value_or(datagram.from) == datagram.from) {
    if (socket->received_.size() < most_received_datagrams) socket->received_.push_back(datagram);
    return socket->notify(EPOLLIN | EPOLLRDNORM);
  }
  // ICMP's "port unreachable", which only a connected socket hears.
  auto* sender =
      static_cast<DatagramSocket*>(net.ports.receiver(from_node, SOCK_DGRAM, datagram.from));
  if (sender == nullptr || sender->peer_ != to) return;
  sender->error_ = ECONNREFUSED;
  sender->notify(EPOLLERR);
}

Answer DatagramSocket::receive(Call& call, Message& message) {
  if (error_ != 0) return -take_error();
  if (received_.empty()) return has_shut_down_ ? 0 : block(call, message.flags, SO_RCVTIMEO);
  return take_datagram(call, message, received_);
}

Answer DatagramSocket::shutdown(int how) {
  has_shut_down_ = has_shut_down_ || how != SHUT_WR;
  may_send_ = may_send_ && how == SHUT_RD;
  notify(~0U);
  return peer_ ? 0 : -ENOTCONN;
}

}  // namespace clew::sim
