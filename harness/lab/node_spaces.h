#pragma once

#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/lab/node_view.h"
#include "harness/lab/private_tmp.h"
#include "harness/node/local_machine.h"
#include "harness/util/fd.h"

namespace clew {

// The namespaces that the services of a node share from its boot to its next power loss: one for
// IPC, one for mounts with its names and /dev/shm, and a copy of that with its own /tmp and /run.
class NodeSpaces {
 public:
  explicit NodeSpaces(NodeNames names) : names_(std::move(names)) {}

  // See LocalMachine::Setting; that is also the order of these calls.
  LocalMachine::Spaces boot(const std::vector<std::string>& mentions);
  int with_own_tmp(const std::vector<std::string>& mentions, bool is_idle);

  // See HasPrivateTmp.
  std::set<std::string> written_in_tmp() const;
  std::set<std::string> lose_power();

 private:
  const NodeNames names_;
  mutable std::mutex mutex_;  // Guards all below.
  std::set<std::string> lost_{};
  Fd ipc_{}, mounts_{}, mounts_with_tmp_{};
  std::optional<MemoryFolder> shared_memory_{}, run_{};
  std::optional<PrivateTmp> tmp_{};
};

}  // namespace clew
