#pragma once

#include <sys/resource.h>
#include <sys/types.h>

#include <string>
#include <vector>

#include "harness/util/fd.h"

namespace clew {

// Finds all that a server has started, also after setsid() or a double fork. They inherit two
// marks: a UTS namespace, which needs privileges, and a resource limit that Linux ignores, which su
// resets.
class Descendants {
 public:
  explicit Descendants(const std::string& host_name = "");  // Empty: they have ours.

  void mark_caller() const;  // In the server's first process, between fork and exec.

  // It also reaches what they fork meanwhile, if the signal ends or stops them.
  void signal(int signal_number) const;
  bool are_stopped() const;
  bool are_gone() const;

  std::vector<pid_t> find() const;
  // Those outside the process group `group` whose parent is none of them.
  std::vector<pid_t> daemons(pid_t group) const;

  rlim_t mark() const { return limit_; }
  static rlim_t mark_of(pid_t pid);  // Also of a zombie; 0 if there is no such process.

 private:
  rlim_t limit_;
  Fd namespace_;
};

}  // namespace clew
