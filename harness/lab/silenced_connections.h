#pragma once

#include <map>
#include <set>
#include <span>
#include <utility>
#include <vector>

#include "harness/lab/retransmissions.h"
#include "harness/lab/tcp_segment.h"

namespace clew {

// The connections that were open on some links lose all their segments there, as behind a firewall
// that has forgotten them. Those that open later work.
class SilencedConnections {
 public:
  explicit SilencedConnections(const std::vector<std::pair<int, int>>& links)
      : links_(links.begin(), links.end()) {}

  bool intercept(int from, int to, std::span<const char> frame);  // True if it is lost.
  bool has_lost_any() const { return !lost_.empty(); }
  // So that they go on at once; see Retransmissions.
  void retransmit(const SendFrame& send);

 private:
  std::set<std::pair<int, int>> links_;
  std::set<Flow> opened_{};  // One for each pair of ports at most, as ports are used again.
  std::map<std::pair<int, int>, Retransmissions> lost_{};
};

}  // namespace clew
