#include "harness/lab/stranded_connections.h"

namespace clew {

StrandedConnections::StrandedConnections(const std::vector<std::pair<int, int>>& links,
                                         Deadline until, SendFrame send)
    : links_(links.begin(), links.end()), until_(until), send_(std::move(send)) {}

bool StrandedConnections::intercept(int from, int to, std::span<const char> frame) {
  SegmentHeaders headers;
  if (!headers.read(frame)) return false;
  const tcphdr& tcp = headers.tcp;
  const Flow flow{from, to, tcp.source, tcp.dest};
  // The sender would respond with a reset, which must not arrive before the data.
  if (stranded_.contains({to, from, tcp.dest, tcp.source})) return true;
  if (!stranded_.contains(flow)) {
    if (!links_.contains({from, to}) || Clock::now() >= until_ ||
        stranded_.size() + opened_.size() >= most_connections)
      return false;
    if (tcp.syn != 0) opened_.insert(flow);
    if (!headers.has_data() || opened_.contains(flow)) return false;
  }
  auto& frames = stranded_[flow];
  if (headers.has_data() && frames.size() < most_frames)
    frames.emplace_back(frame.begin(), frame.end());
  // For every segment: a reset counts only with the exact sequence number (RFC 5961, 3.2).
  if (tcp.rst == 0) send_(to, from, reset_for(headers));
  return true;
}

void StrandedConnections::deliver() const {
  for (const auto& [flow, frames] : stranded_)
    for (const auto& frame : frames) send_(std::get<0>(flow), std::get<1>(flow), frame);
}

}  // namespace clew
