#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <utility>
#include <vector>

namespace clew {

// What TCP is going to send again over a link that is cut: of each connection the last segment that
// was lost. Sent on at the heal, it is a retransmission that came at a lucky moment, and the
// connection goes on at once. By itself it stays silent for up to as long as the cut has lasted.
class Retransmissions {
 public:
  using Frame = std::vector<char>;
  static constexpr std::size_t most_connections = 64;  // Further ones wait for their timers.

  // An Ethernet frame. What is not TCP over IPv4, and a reset, nobody would send again.
  void lost(std::span<const char> frame);
  std::vector<Frame> take();
  // Returns a reset for the sender of each. In place of the segment, take() then has a probe, by
  // which the receiver learns of the reset.
  std::vector<Frame> reset();

 private:
  struct Segment {
    Frame frame{};
    bool bare_ack = true;
  };
  std::map<std::pair<std::uint16_t, std::uint16_t>, Segment> last_;  // By both ports.
};

}  // namespace clew
