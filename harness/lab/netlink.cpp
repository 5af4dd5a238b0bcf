#include "harness/lab/netlink.h"

#include <arpa/inet.h>
#include <linux/if_link.h>
#include <linux/neighbour.h>
#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <linux/veth.h>
#include <net/if.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include <cerrno>
#include <cstring>

#include "harness/error.h"
#include "harness/node/netlink_message.h"
#include "harness/util/check.h"

namespace clew {

Netlink::Netlink() : socket_(::socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE)) {
  if (!socket_) throw EnvironmentError(errno_text("socket(AF_NETLINK)", errno));
}

// The kernel works off a request before send() returns, so its response is there.
void Netlink::send(int type, int flags, const std::string& content, const std::string& what) const {
  const std::string request = netlink::message(type, NLM_F_REQUEST | NLM_F_ACK | flags, content);
  std::string response(2048, '\0');
  if (::send(socket_.get(), request.data(), request.size(), 0) < 0 ||
      ::recv(socket_.get(), response.data(), response.size(), MSG_DONTWAIT) < 0)
    throw EnvironmentError(errno_text("netlink: " + what, errno));
  if (const int error = netlink::error_of(response.substr(sizeof(nlmsghdr))); error != 0)
    throw EnvironmentError(errno_text("netlink: " + what, error));
}

int Netlink::index_of(const std::string& name) const {
  ifreq request{};
  CLEW_CHECK(name.size() < sizeof request.ifr_name);
  std::memcpy(request.ifr_name, name.c_str(), name.size() + 1);
  if (::ioctl(socket_.get(), SIOCGIFINDEX, &request) != 0)
    throw EnvironmentError(errno_text("ioctl(" + name + ", SIOCGIFINDEX)", errno));
  return request.ifr_ifindex;
}

void Netlink::add_veth(const std::string& name, const std::string& peer, int peer_netns) {
  using namespace netlink;
  const std::string other = raw(ifinfomsg{}) + attribute(IFLA_IFNAME, text(peer)) +
                            attribute(IFLA_NET_NS_FD, raw(peer_netns));
  const std::string info = attribute(IFLA_INFO_KIND, text("veth")) +
                           attribute(IFLA_INFO_DATA, attribute(VETH_INFO_PEER, other));
  send(RTM_NEWLINK, NLM_F_CREATE | NLM_F_EXCL,
       raw(ifinfomsg{}) + attribute(IFLA_IFNAME, text(name)) + attribute(IFLA_LINKINFO, info),
       "add veth " + name);
}

std::string Netlink::link(const std::string& name, unsigned flags) const {
  ifinfomsg link{};
  link.ifi_index = index_of(name);
  link.ifi_flags = link.ifi_change = flags;
  return netlink::raw(link);
}

void Netlink::set_mac(const std::string& name, const Mac& mac) {
  send(RTM_NEWLINK, 0, link(name) + netlink::attribute(IFLA_ADDRESS, netlink::raw(mac)),
       "set the MAC of " + name);
}

void Netlink::set_mtu(const std::string& name, std::uint32_t bytes) {
  send(RTM_NEWLINK, 0, link(name) + netlink::attribute(IFLA_MTU, netlink::raw(bytes)),
       "set the MTU of " + name);
}

void Netlink::set_up(const std::string& name) {
  send(RTM_NEWLINK, 0, link(name, IFF_UP), "set " + name + " up");
}

void Netlink::add_address(const std::string& name, std::uint32_t address, std::uint8_t prefix) {
  using namespace netlink;
  ifaddrmsg head{};
  head.ifa_family = AF_INET;
  head.ifa_prefixlen = prefix;
  head.ifa_index = static_cast<std::uint32_t>(index_of(name));
  const std::string wire = raw(htonl(address));
  send(RTM_NEWADDR, NLM_F_CREATE | NLM_F_EXCL,
       raw(head) + attribute(IFA_LOCAL, wire) + attribute(IFA_ADDRESS, wire),
       "add an address to " + name);
}

void Netlink::add_neighbour(const std::string& name, std::uint32_t address, const Mac& mac) {
  using namespace netlink;
  ndmsg head{};
  head.ndm_family = AF_INET;
  head.ndm_ifindex = index_of(name);
  head.ndm_state = NUD_PERMANENT;
  send(RTM_NEWNEIGH, NLM_F_CREATE | NLM_F_REPLACE,
       raw(head) + attribute(NDA_DST, raw(htonl(address))) + attribute(NDA_LLADDR, raw(mac)),
       "add a neighbour to " + name);
}

}  // namespace clew
