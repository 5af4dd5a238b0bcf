#include "harness/lab/silenced_connections.h"

namespace clew {

bool SilencedConnections::intercept(int from, int to, std::span<const char> frame) {
  SegmentHeaders headers;
  if (!links_.contains({from, to}) || !headers.read(frame)) return false;
  const Flow flow{from, to, headers.tcp.source, headers.tcp.dest};
  if (headers.tcp.syn != 0) opened_.insert(flow);
  if (opened_.contains(flow)) return false;
  lost_[{from, to}].lost(frame);
  return true;
}

void SilencedConnections::retransmit(const SendFrame& send) {
  for (auto& [link, segments] : lost_)
    for (const Retransmissions::Frame& frame : segments.take())
      send(link.first, link.second, frame);
}

}  // namespace clew
