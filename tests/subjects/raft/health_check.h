#pragma once

#include <cstdint>
#include <string>

#include "tests/subjects/raft/log.h"
#include "tests/subjects/raft/message.h"
#include "tests/subjects/raft/socket.h"

namespace raft {

// What a request to another node shows: a killed one refuses, and a paused one hangs.
enum class Health : std::uint8_t { responds, refuses, unreachable, hangs };

// Requests a node's status again and again, each time on a new connection. It never blocks.
class HealthCheck {
 public:
  // Call it every few milliseconds. Whether the last request that has ended showed `health`.
  bool shows(Health health, const Address& address, Time now);

 private:
  void end(Health result);

  Health last_ = Health::responds;
  clew::Fd socket_{};
  std::string unsent_{};
  Time deadline_{};  // Of the request. The next one begins then.
};

}  // namespace raft
