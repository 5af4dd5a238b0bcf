#pragma once

#include <linux/filter.h>

#include <string>
#include <thread>
#include <vector>

#include "harness/container.h"
#include "harness/node/descriptors.h"
#include "harness/node/server_user.h"

namespace clew {

// Makes a process the user of its container, although we may have only one id to give. It gets a
// user namespace that shows our id as that user's.
//
// Root is different, because the usual entry point changes to another user. Its namespace begins
// with no id, and a thread of ours answers its calls about users; see EmulatedRoot.
class ContainerUser {
 public:
  // `sync_calls_to`: see SpawnOptions. Throws EnvironmentError.
  ContainerUser(const Container& container, int sync_calls_to);
  ~ContainerUser();
  ContainerUser(const ContainerUser&) = delete;
  ContainerUser& operator=(const ContainerUser&) = delete;

  // Between fork and exec, once. False sets errno.
  bool become() const;

 private:
  void serve(const std::vector<gid_t>& groups) const;

  const IdMaps maps_;
  Fd disk_{};
  std::vector<sock_filter> filter_{};  // Empty unless it is root.
  Fd ours_{}, theirs_{};               // Sockets, for the filter's listener.
  Pipe stop_{};
  std::thread thread_{};
};

}  // namespace clew
