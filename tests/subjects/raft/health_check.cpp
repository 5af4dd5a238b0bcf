#include "tests/subjects/raft/health_check.h"

#include <cerrno>
#include <chrono>

namespace raft {

bool HealthCheck::shows(Health health, const Address& address, Time now) {
  constexpr Time timeout = std::chrono::milliseconds(80);  // Two fit into an election timeout.
  if (socket_) {
    std::string response;
    if (!send_some(socket_, unsent_) || !receive_some(socket_, response)) {
      end(Health::refuses);
    } else if (!response.empty()) {
      end(Health::responds);
    } else if (now >= deadline_) {
      end(unsent_.empty() ? Health::hangs : Health::unreachable);
      // Ask less often: a paused node looks unreachable once its queue of connections is full.
      if (last_ == Health::hangs && health == Health::hangs) deadline_ = now + 3 * timeout;
    }
  } else if (now >= deadline_) {
    deadline_ = now + timeout;
    unsent_ = "GET /status HTTP/1.1\r\n\r\n";
    socket_ = begin_to_connect(address);
    if (!socket_) end(errno == ECONNREFUSED ? Health::refuses : Health::unreachable);
  }
  return last_ == health;
}

void HealthCheck::end(Health result) {
  last_ = result;
  socket_.reset();
}

}  // namespace raft
