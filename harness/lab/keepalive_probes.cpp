#include "harness/lab/keepalive_probes.h"

#include <arpa/inet.h>
#include <unistd.h>

#include <cstdint>

#include "harness/capabilities/keepalives.h"
#include "harness/lab/tcp_segment.h"
#include "harness/lab/tcp_sockets.h"

namespace clew {
namespace {

SegmentHeaders segment_to(const TcpSocket& socket) {
  SegmentHeaders headers;
  auto& [ethernet, ip, tcp] = headers;
  ethernet.ether_type = htons(ETHERTYPE_IP);
  ethernet.ether_dhost[0] = ethernet.ether_shost[0] = 2;
  ethernet.ether_dhost[ETH_ALEN - 1] = static_cast<std::uint8_t>(ntohl(socket.address));
  ip.version = IPVERSION;
  ip.ttl = IPDEFTTL;
  ip.protocol = IPPROTO_TCP;
  ip.saddr = socket.peer;
  ip.daddr = socket.address;
  tcp.source = socket.peer_port;
  tcp.dest = socket.port;
  return headers;
}

}  // namespace

// A socket responds to a stray segment with an ACK, which does the work of a keepalive.
void trigger_keepalives(const Port& port) {
  for (const TcpSocket& socket : tcp_sockets_of(port)) {
    if (!socket.keepalive_in || *socket.keepalive_in > latest_early_keepalive) continue;
    const std::vector<char> probe = challenge_for(segment_to(socket));
    if (::write(port.frames.get(), probe.data(), probe.size()) < 0) return;  // Its queue is full.
  }
}

}  // namespace clew
