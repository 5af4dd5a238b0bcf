#include "harness/lab/severed_connection.h"

#include <arpa/inet.h>

namespace clew {

SeveredConnection::SeveredConnection(const std::vector<std::pair<int, int>>& links,
                                     std::uint32_t bytes, SendFrame send)
    : links_(links.begin(), links.end()), bytes_(bytes), send_(std::move(send)) {}

bool SeveredConnection::intercept(int from, int to, std::span<const char> frame) {
  SegmentHeaders headers;
  if (!headers.read(frame)) return false;
  const tcphdr& tcp = headers.tcp;
  const Flow flow{from, to, tcp.source, tcp.dest}, reverse{to, from, tcp.dest, tcp.source};
  if (!severed_ && headers.has_data()) {
    message_starts_.erase(reverse);
    if (links_.contains({from, to}) && is_past_limit(flow, tcp)) {
      severed_ = flow;
      send_(from, to, fin_for(headers));
    }
  }
  // The sender's own resets are dropped too: they would discard what the receiver has not read.
  if (severed_ == flow && tcp.rst == 0) send_(to, from, reset_for(headers));
  return severed_ == flow || severed_ == reverse;
}

bool SeveredConnection::is_past_limit(const Flow& flow, const tcphdr& tcp) {
  if (message_starts_.size() > most_connections) message_starts_.clear();
  const std::uint32_t start = message_starts_.try_emplace(flow, ntohl(tcp.seq)).first->second;
  // Signed, as a retransmission may be from before the start.
  return std::cmp_greater_equal(static_cast<std::int32_t>(ntohl(tcp.seq) - start), bytes_);
}

}  // namespace clew
