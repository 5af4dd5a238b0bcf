#pragma once

#include <net/ethernet.h>
#include <netinet/ip.h>
#include <netinet/tcp.h>

#include <cstdint>
#include <functional>
#include <span>
#include <string_view>
#include <tuple>
#include <vector>

namespace clew {

using Flow = std::tuple<int, int, std::uint16_t, std::uint16_t>;  // Nodes and ports: from, to.
using SendFrame = std::function<void(int from, int to, std::span<const char> frame)>;

struct SegmentHeaders {
  ether_header ethernet{};
  iphdr ip{};
  tcphdr tcp{};

  bool read(std::span<const char> frame);  // False unless it is TCP over IPv4.
  bool has_data() const;
  std::string_view data_in(std::span<const char> frame) const;
};

// The response of a closed port to this segment (RFC 9293, 3.10.7.1).
std::vector<char> reset_for(SegmentHeaders lost);
// Far outside the window, so that its receiver responds with an ACK (3.10.7.4).
std::vector<char> probe_for(SegmentHeaders lost);
// Ends the stream where the data of this segment would begin.
std::vector<char> fin_for(SegmentHeaders lost);
// A SYN, which an open connection drops and acknowledges whatever its number (RFC 5961, 4.2).
std::vector<char> challenge_for(SegmentHeaders headers);

}  // namespace clew
