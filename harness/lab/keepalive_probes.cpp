#include "harness/lab/keepalive_probes.h"

#include <arpa/inet.h>
#include <unistd.h>

#include <algorithm>
#include <cstdint>
#include <fstream>
#include <optional>
#include <sstream>
#include <string>

#include "harness/lab/tcp_segment.h"

namespace clew {
namespace {

constexpr int keepalive_timer = 2;
constexpr std::int64_t latest_keepalive_in_seconds = 30;

// The headers of a segment to the socket in this line of /proc/net/tcp, if its keepalive is near.
std::optional<SegmentHeaders> to_waiting_socket(std::string line) {
  std::ranges::replace(line, ':', ' ');
  std::istringstream fields(line);
  std::string unused;
  std::uint32_t address = 0, peer = 0;  // In network byte order, unlike the ports.
  std::uint16_t port = 0, peer_port = 0;
  int state = 0, timer = 0;
  std::int64_t ticks = 0;
  fields >> unused >> std::hex >> address >> port >> peer >> peer_port >> state >> unused >>
      unused >> timer >> ticks;
  if (!fields || state != TCP_ESTABLISHED || timer != keepalive_timer || address == peer ||
      ticks > latest_keepalive_in_seconds * ::sysconf(_SC_CLK_TCK))
    return std::nullopt;
  SegmentHeaders headers;
  auto& [ethernet, ip, tcp] = headers;
  ethernet.ether_type = htons(ETHERTYPE_IP);
  ethernet.ether_dhost[0] = ethernet.ether_shost[0] = 2;
  ethernet.ether_dhost[ETH_ALEN - 1] = static_cast<std::uint8_t>(ntohl(address));
  ip.version = IPVERSION;
  ip.ttl = IPDEFTTL;
  ip.protocol = IPPROTO_TCP;
  ip.saddr = peer;
  ip.daddr = address;
  tcp.source = htons(peer_port);
  tcp.dest = htons(port);
  return headers;
}

}  // namespace

// A socket responds to a stray segment with an ACK, which does the work of a keepalive.
void trigger_keepalives(const Port& port) {
  in_namespace_of(port, [&] {
    std::ifstream sockets("/proc/thread-self/net/tcp");
    for (std::string line; std::getline(sockets, line);) {
      const std::optional<SegmentHeaders> headers = to_waiting_socket(line);
      if (!headers) continue;
      const std::vector<char> probe = challenge_for(*headers);
      if (::write(port.frames.get(), probe.data(), probe.size()) < 0) return;  // Its queue is full.
    }
  });
}

}  // namespace clew
