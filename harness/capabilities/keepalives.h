#pragma once

#include <chrono>

namespace clew {

inline constexpr std::chrono::seconds latest_early_keepalive{30};

// For a Cluster. A node that loses power leaves its peers with half-open connections, which only a
// timeout or a TCP keepalive ends.
class SendsKeepalives {
 public:
  virtual ~SendsKeepalives() = default;
  // Makes the nodes send now the keepalives that are due within 30 s. A socket without one is left
  // alone, so a server that would wait forever still does.
  virtual void send_keepalives() = 0;
};

}  // namespace clew
