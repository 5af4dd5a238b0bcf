#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "harness/clock.h"

// Faults that only a simulated cluster can inject.
namespace clew {

inline constexpr const char* simulated_nemesis = "stall,connection";
inline constexpr const char* only_simulated = "only the simulator can; add --cluster sim";

// For a Machine; see Need::stall_threads.
class StallsThreads {
 public:
  virtual ~StallsThreads() = default;
  // Holds the thread that makes a system call after `skip` other calls of this machine.
  virtual void stall_thread(const std::string& owner, int skip) = 0;
  // "thread 12, at fsync"; empty until one is held.
  virtual std::string stalled_thread(const std::string& owner) = 0;
  virtual void release_thread(const std::string& owner) = 0;
};

// What happens to one direction of one connection.
struct ConnectionTrouble {
  enum class Kind : std::uint8_t { hold, delay, reset };
  Kind kind = Kind::hold;
  Nanos delay{};
  int skip = 0;           // The connection is the one that sends after so many other writes.
  bool hits_all = false;  // Instead: each that is open on the links, and none that opens later.
};

// For a Network; see Need::single_connections.
class DisturbsOneConnection {
 public:
  virtual ~DisturbsOneConnection() = default;
  // `links`: from, to.
  virtual void disturb(const std::string& owner, const std::vector<std::pair<int, int>>& links,
                       ConnectionTrouble trouble) = 0;
  // "node 1 port 32770 to node 2 port 2380"; empty until one has sent.
  virtual std::string disturbed(const std::string& owner) = 0;
  virtual void stop_disturbing(const std::string& owner) = 0;
};

}  // namespace clew
