#include "harness/lab/retransmissions.h"

#include <utility>

#include "harness/lab/tcp_segment.h"

namespace clew {

void Retransmissions::lost(std::span<const char> frame) {
  SegmentHeaders headers;
  if (!headers.read(frame)) return;
  const tcphdr& tcp = headers.tcp;
  const std::pair ports{tcp.source, tcp.dest};
  if (tcp.rst != 0) return void(last_.erase(ports));
  if (last_.size() == most_connections && !last_.contains(ports)) return;
  const bool bare_ack = tcp.syn == 0 && tcp.fin == 0 && !headers.has_data();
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

std::vector<Retransmissions::Frame> Retransmissions::reset() {
  std::vector<Frame> frames;
  for (auto& [ports, segment] : last_) {
    SegmentHeaders lost;
    if (!lost.read(segment.frame) || lost.tcp.syn != 0) continue;
    frames.push_back(reset_for(lost));
    segment.frame = probe_for(lost);
  }
  return frames;
}

}  // namespace clew
