#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "harness/clock.h"

namespace clew {

// For a Network. After a short cut TCP delivers every message; a reset loses them.
class ResetsConnections {
 public:
  virtual ~ResetsConnections() = default;
  // Sends a TCP reset to each sender that has lost a segment on one of these cut links (from, to).
  // Returns their number.
  virtual std::size_t reset_connections(const std::vector<std::pair<int, int>>& links) = 0;

  // Each open connection that sends data on these links before `until` is reset at its sender,
  // and the data is kept under the name of `owner`.
  virtual void strand(const std::string& owner, const std::vector<std::pair<int, int>>& links,
                      Deadline until) = 0;
  virtual std::size_t stranded(const std::string& owner) = 0;  // Connections.
  // Also across a later cut, which the data had already passed.
  virtual void deliver_stranded(const std::string& owner) = 0;

  // The first connection on these links that sends more than `bytes` without a response ends there.
  virtual void sever(const std::string& owner, const std::vector<std::pair<int, int>>& links,
                     std::uint32_t bytes) = 0;
  virtual bool has_severed(const std::string& owner) = 0;
  virtual void stop_severing(const std::string& owner) = 0;
};

}  // namespace clew
