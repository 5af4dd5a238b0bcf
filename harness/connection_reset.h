#pragma once

#include <cstddef>
#include <utility>
#include <vector>

namespace clew {

// For a Network. After a short cut TCP delivers every message; a reset loses them.
class ResetsConnections {
 public:
  virtual ~ResetsConnections() = default;
  // Sends a TCP reset to each sender that has lost a segment on one of these cut links (from, to).
  // Returns their number.
  virtual std::size_t reset_connections(const std::vector<std::pair<int, int>>& links) = 0;
};

}  // namespace clew
