#pragma once

#include <map>
#include <set>
#include <span>
#include <utility>
#include <vector>

#include "harness/clock.h"
#include "harness/lab/tcp_segment.h"

namespace clew {

// TCP connections that their senders saw reset while their last data is still on its way.
class StrandedConnections {
 public:
  static constexpr std::size_t most_connections = 256, most_frames = 256;  // The latter: of each.

  // Strands each connection that sends data on one of `links` (from, to) before `until`, except
  // those that are opened from now on.
  StrandedConnections(const std::vector<std::pair<int, int>>& links, Deadline until,
                      SendFrame send);

  bool intercept(int from, int to, std::span<const char> frame);  // False: it goes its usual way.
  void deliver() const;
  std::size_t size() const { return stranded_.size(); }

 private:
  std::set<std::pair<int, int>> links_;
  Deadline until_;
  SendFrame send_;
  std::set<Flow> opened_;
  std::map<Flow, std::vector<std::vector<char>>> stranded_;
};

}  // namespace clew
