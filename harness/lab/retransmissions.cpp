#include "harness/lab/retransmissions.h"

#include <arpa/inet.h>
#include <net/ethernet.h>
#include <netinet/ip.h>
#include <netinet/tcp.h>

#include <cstring>
#include <utility>

namespace clew {
namespace {

template <class Header>
bool read_header(std::span<const char> frame, std::size_t at, Header& header) {
  if (frame.size() < at + sizeof header) return false;
  std::memcpy(&header, frame.data() + at, sizeof header);
  return true;
}

}  // namespace

void Retransmissions::lost(std::span<const char> frame) {
  ether_header ethernet{};
  iphdr ip{};
  tcphdr tcp{};
  if (!read_header(frame, 0, ethernet) || ntohs(ethernet.ether_type) != ETHERTYPE_IP ||
      !read_header(frame, sizeof ethernet, ip) || ip.protocol != IPPROTO_TCP ||
      !read_header(frame, sizeof ethernet + std::size_t{4} * ip.ihl, tcp))
    return;
  const std::pair ports{tcp.source, tcp.dest};
  if (tcp.rst != 0) return void(last_.erase(ports));
  if (last_.size() == most_connections && !last_.contains(ports)) return;
  const bool bare_ack =
      tcp.syn == 0 && tcp.fin == 0 && ntohs(ip.tot_len) == 4 * (ip.ihl + tcp.doff);
  Segment& kept = last_[ports];
  if (bare_ack && !kept.bare_ack) return;  // It would get no answer.
  kept = {.frame = {frame.begin(), frame.end()}, .bare_ack = bare_ack};
}

std::vector<Retransmissions::Frame> Retransmissions::take() {
  std::vector<Frame> frames;
  for (auto& [ports, segment] : std::exchange(last_, {}))
    frames.push_back(std::move(segment.frame));
  return frames;
}

}  // namespace clew
