#pragma once

#include <set>
#include <string>
#include <vector>

#include "harness/util/fd.h"

namespace clew {

// Covers /tmp in the calling thread's mount namespace. What is written there stays in memory. The
// host's files show through, where the kernel allows an overlay. Throws EnvironmentError.
class PrivateTmp {
 public:
  PrivateTmp();

  // The host's own entries that these texts name take their place, with all mounts below them.
  void share(const std::vector<std::string>& mentions);
  bool is_half_full() const;
  std::set<std::string> written()
      const;  // The names in /tmp that nobody else sees as they are here.

 private:
  Fd host_, memory_{};
  std::set<std::string> shared_{};
};

}  // namespace clew
