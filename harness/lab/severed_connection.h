#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <utility>
#include <vector>

#include "harness/lab/tcp_segment.h"

namespace clew {

// Ends one TCP connection in the middle of a long message. Its receiver reads an ordinary end of
// file, as if the sender had closed it there, and its sender gets a reset.
class SeveredConnection {
 public:
  static constexpr std::size_t most_connections = 256;  // That it counts bytes for.

  // Takes the first connection on one of `links` (from, to) that sends more than `bytes` without a
  // response.
  SeveredConnection(const std::vector<std::pair<int, int>>& links, std::uint32_t bytes,
                    SendFrame send);

  bool intercept(int from, int to, std::span<const char> frame);  // False: it goes its usual way.
  bool is_severed() const { return severed_.has_value(); }

 private:
  bool is_past_limit(const Flow& flow, const tcphdr& tcp);

  std::set<std::pair<int, int>> links_;
  std::uint32_t bytes_;
  SendFrame send_;
  std::map<Flow, std::uint32_t> message_starts_;  // Sequence numbers.
  std::optional<Flow> severed_;
};

}  // namespace clew
