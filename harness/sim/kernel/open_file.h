#pragma once

#include <fcntl.h>
#include <sys/epoll.h>
#include <sys/stat.h>

#include <cstdint>
#include <vector>

#include "harness/sim/kernel/call.h"

namespace clew::sim {

class Epoll;

// An emulated open file description: a socket, a pipe, an epoll instance. Its destructor is its
// last close. The real kernel has a placeholder at each of its descriptors, and so numbers them.
class OpenFile {
 public:
  explicit OpenFile(int flags) : status_flags(flags) {}
  virtual ~OpenFile();
  OpenFile(const OpenFile&) = delete;
  OpenFile& operator=(const OpenFile&) = delete;

  virtual std::uint32_t readiness() = 0;  // EPOLLIN, EPOLLOUT ..., which equal those of poll().
  virtual Answer read(Call& /*call*/, const Buffers& /*to*/) { return -EINVAL; }
  virtual Answer write(Call& /*call*/, const Buffers& /*from*/) { return -EINVAL; }
  virtual long readable_bytes() const { return -ENOTTY; }
  virtual mode_t type() const { return 0; }  // S_IFSOCK, S_IFIFO

  // Wakes who waits for one of these events.
  void notify(std::uint32_t events);
  // The answer to a call that cannot go on now.
  Answer would_block(Call& call, bool dont_wait = false);
  bool is_nonblocking() const { return (status_flags & O_NONBLOCK) != 0; }

  int status_flags;  // As from F_GETFL.
  WaitQueue waiters{};
  std::vector<Epoll*> watchers{};
};

}  // namespace clew::sim
