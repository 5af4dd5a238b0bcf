#pragma once

#include <sys/resource.h>
#include <sys/types.h>

#include <vector>

#include "harness/util/fd.h"

namespace clew {

// Finds all that a server has started, also after setsid() or a double fork. They inherit two
// marks: a UTS namespace, which needs privileges, and a resource limit that Linux ignores, which su
// resets.
class Descendants {
 public:
  Descendants();

  void mark_caller() const;  // In the server's first process, between fork and exec.

  // It also reaches what they fork meanwhile, if the signal ends or stops them.
  void signal(int signal_number) const;
  bool are_stopped() const;
  bool are_gone() const;

 private:
  std::vector<pid_t> find() const;

  rlim_t limit_;
  Fd namespace_;
};

}  // namespace clew
