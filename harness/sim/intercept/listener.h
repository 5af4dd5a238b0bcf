#pragma once

#include <cstdint>
#include <optional>

#include "harness/sim/intercept/interceptor.h"

namespace clew::sim {

// Receives the guests' seccomp notifications. It also takes over SIGCHLD and SIGALRM, which end the
// wait for one, so there is one at most in a process.
class Listener {
 public:
  struct Notification {
    std::uint64_t id = 0;
    Tid thread = 0;
    SystemCall call{};
    Address returns_to = 0;
  };

  explicit Listener(Fd fd);
  ~Listener();
  Listener(const Listener&) = delete;
  Listener& operator=(const Listener&) = delete;

  // Nothing if one of the next two has become true.
  std::optional<Notification> receive();
  static bool take_child_change();  // A traced thread may have stopped or ended.
  static bool take_tick();          // Watchdog::tick has passed.

  void reply(std::uint64_t id, long result);
  void pass_on(std::uint64_t id);
  int add_descriptor(std::uint64_t id, int fd, int number, bool close_on_exec);

 private:
  Fd fd_;
};

}  // namespace clew::sim
