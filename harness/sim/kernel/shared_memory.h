#pragma once

#include <sys/types.h>

#include <map>

#include "harness/clock.h"

namespace clew::sim {

// The System V segments of one node. All guests share the supervisor's IPC namespace, where the
// clock page is. So each real segment is private, and its key is known only here.
class SharedMemory {
 public:
  struct Segment {
    key_t key = 0;
    uid_t user = 0;
    gid_t group = 0;
    pid_t creator = 0;
    Nanos created{};  // Since 1970.
  };

  int get(const Segment& wanted, std::size_t size, int flags);  // As shmget(): an id or -errno.
  const Segment* find(int id) const;
  int remove(int id);  // It lives on, without its key, while it is attached.
  void remove_all();

 private:
  std::map<int, Segment> segments_{};
};

}  // namespace clew::sim
