#include "harness/lab/tcp_segment.h"

#include <arpa/inet.h>

#include <algorithm>
#include <array>
#include <cstdint>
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

// The IP and TCP headers with their options, in bytes.
std::size_t size_of(const SegmentHeaders& headers) {
  return std::size_t{4} * (headers.ip.ihl + headers.tcp.doff);
}

// RFC 1071, in network byte order like its input.
template <class... Parts>
std::uint16_t internet_checksum(const Parts&... parts) {
  std::uint32_t sum = 0;
  const auto add = [&sum](const auto& part) {
    std::array<std::uint16_t, sizeof part / 2> words{};
    std::memcpy(words.data(), &part, sizeof part);
    for (const std::uint16_t word : words) sum += word;
  };
  (add(parts), ...);
  while (sum > 0xffff) sum = (sum & 0xffff) + (sum >> 16);
  return static_cast<std::uint16_t>(~sum);
}

// Without options or data.
std::vector<char> frame_of(SegmentHeaders headers, std::uint8_t flags) {
  auto& [ethernet, ip, tcp] = headers;
  ip.ihl = sizeof ip / 4;
  ip.tot_len = htons(sizeof ip + sizeof tcp);
  tcp.doff = sizeof tcp / 4;
  tcp.th_flags = flags;
  ip.check = tcp.check = 0;
  ip.check = internet_checksum(ip);
  tcp.check = internet_checksum(ip.saddr, ip.daddr, htons(IPPROTO_TCP), htons(sizeof tcp), tcp);
  std::vector<char> frame(sizeof ethernet + sizeof ip + sizeof tcp);
  std::memcpy(frame.data(), &ethernet, sizeof ethernet);
  std::memcpy(frame.data() + sizeof ethernet, &ip, sizeof ip);
  std::memcpy(frame.data() + sizeof ethernet + sizeof ip, &tcp, sizeof tcp);
  return frame;
}

}  // namespace

bool SegmentHeaders::read(std::span<const char> frame) {
  return read_header(frame, 0, ethernet) && ntohs(ethernet.ether_type) == ETHERTYPE_IP &&
         read_header(frame, sizeof ethernet, ip) && ip.protocol == IPPROTO_TCP &&
         read_header(frame, sizeof ethernet + std::size_t{4} * ip.ihl, tcp);
}

bool SegmentHeaders::has_data() const { return ntohs(ip.tot_len) > size_of(*this); }

std::string_view SegmentHeaders::data_in(std::span<const char> frame) const {
  const std::size_t begin = sizeof ethernet + size_of(*this);
  const std::size_t end = std::min(frame.size(), sizeof ethernet + ntohs(ip.tot_len));
  return begin < end ? std::string_view(&frame[begin], end - begin) : std::string_view{};
}

std::vector<char> reset_for(SegmentHeaders lost) {
  auto& [ethernet, ip, tcp] = lost;
  for (int i = 0; i < ETH_ALEN; ++i) std::swap(ethernet.ether_dhost[i], ethernet.ether_shost[i]);
  std::swap(ip.saddr, ip.daddr);
  std::swap(tcp.source, tcp.dest);
  tcp.seq = std::exchange(tcp.ack_seq, 0);
  return frame_of(lost, TH_RST);
}

std::vector<char> probe_for(SegmentHeaders lost) {
  lost.tcp.seq = htonl(ntohl(lost.tcp.seq) - (1U << 28));
  return frame_of(lost, TH_ACK);
}

std::vector<char> fin_for(SegmentHeaders lost) { return frame_of(lost, TH_FIN | TH_ACK); }

std::vector<char> challenge_for(SegmentHeaders headers) { return frame_of(headers, TH_SYN); }

}  // namespace clew
