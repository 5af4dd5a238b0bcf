#pragma once

#include <mutex>
#include <optional>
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

// A mount namespace that differs from ours by a PrivateTmp.
class NodeMounts {
 public:
  // See LocalMachine::Setting::mounts.
  int for_server(const std::vector<std::string>& mentions, bool is_idle);
  // See HasPrivateTmp.
  std::set<std::string> written_in_tmp() const;
  std::set<std::string> lose_tmp();

 private:
  mutable std::mutex mutex_;  // Guards all below.
  std::set<std::string> lost_{};
  Fd namespace_{};
  std::optional<PrivateTmp> tmp_{};
};

}  // namespace clew
