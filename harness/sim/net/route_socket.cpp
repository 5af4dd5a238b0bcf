#include "harness/sim/net/route_socket.h"

#include <linux/rtnetlink.h>
#include <net/ethernet.h>
#include <net/if_arp.h>

#include <bit>

#include "harness/node/netlink_message.h"
#include "harness/sim/net/interfaces.h"

namespace clew::sim {
namespace {

constexpr std::size_t most_netlink_replies = 256;

std::string link_message(const Interface& it) {
  ifinfomsg link{};
  link.ifi_type = is_loopback(it.ip) ? ARPHRD_LOOPBACK : ARPHRD_ETHER;
  link.ifi_index = it.index;
  link.ifi_flags = static_cast<unsigned>(it.flags);
  return netlink::raw(link) + netlink::attribute(IFLA_IFNAME, netlink::text(it.name)) +
         netlink::attribute(IFLA_MTU, netlink::raw(it.mtu)) +
         netlink::attribute(IFLA_ADDRESS, std::string(ETHER_ADDR_LEN, '\0'));
}

std::string address_message(const Interface& it) {
  ifaddrmsg address{};
  address.ifa_family = AF_INET;
  address.ifa_prefixlen = static_cast<std::uint8_t>(std::popcount(it.mask));
  address.ifa_flags = IFA_F_PERMANENT;
  address.ifa_scope = is_loopback(it.ip) ? RT_SCOPE_HOST : RT_SCOPE_UNIVERSE;
  address.ifa_index = static_cast<unsigned>(it.index);
  const std::string ip = netlink::raw(htonl(it.ip));
  return netlink::raw(address) + netlink::attribute(IFA_ADDRESS, ip) +
         netlink::attribute(IFA_LOCAL, ip) + netlink::attribute(IFA_LABEL, netlink::text(it.name));
}

}  // namespace

RouteSocket::RouteSocket(Internet& of, int on_node, int its_type)
    : Socket(of, on_node, AF_NETLINK, its_type) {
  local.port = 1;  // Only the kernel sends to it, so it need not be unique.
}

std::uint32_t RouteSocket::readiness() {
  return EPOLLOUT | EPOLLWRNORM | (replies_.empty() ? 0U : EPOLLIN | EPOLLRDNORM);
}

Answer RouteSocket::send(Call& call, const Message& message) {
  nlmsghdr request{};
  const std::size_t size = size_of(message.buffers);
  if (size <= sizeof request) return -EINVAL;
  if (replies_.size() >= most_netlink_replies) return -ENOBUFS;
  const std::string bytes = call.gather(message.buffers, 0, sizeof request + 1);
  bytes.copy(reinterpret_cast<char*>(&request), sizeof request);
  const bool wants_ipv4 = bytes.back() != AF_INET6;
  const int asked = request.nlmsg_type;
  if ((request.nlmsg_flags & NLM_F_DUMP) == 0 ||
      (asked != RTM_GETLINK && asked != RTM_GETADDR && asked != RTM_GETROUTE))
    return call.refuse("the netlink request " + std::to_string(asked), EOPNOTSUPP);

  const auto reply = [&](std::uint16_t kind_of_reply, const std::string& body) {
    replies_.push_back({.bytes = netlink::message(kind_of_reply, NLM_F_MULTI, body,
                                                  request.nlmsg_seq, local.port)});
  };
  // Servers list the routes to find a gateway, and a node has none.
  for (const Interface& it : interfaces_of(node)) {
    if (asked == RTM_GETLINK) reply(RTM_NEWLINK, link_message(it));
    if (asked == RTM_GETADDR && wants_ipv4) reply(RTM_NEWADDR, address_message(it));
  }
  reply(NLMSG_DONE, netlink::raw(0));
  notify(EPOLLIN | EPOLLRDNORM);
  return size;
}

Answer RouteSocket::receive(Call& call, Message& message) {
  return replies_.empty() ? block(call, message.flags, SO_RCVTIMEO)
                          : take_datagram(call, message, replies_);
}

}  // namespace clew::sim
