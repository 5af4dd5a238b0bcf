#pragma once

#include <signal.h>
#include <sys/types.h>

#include <map>
#include <mutex>
#include <set>
#include <string>
#include <utility>

#include "harness/cluster.h"

namespace clew {

// Who keeps which server process stopped, on purpose: of several faults that stopped
// it the last to wake it does. Thread-safe.
class Sleeps {
 public:
  // SIGSTOP. Returns the process' pid, for wake(). Throws EnvironmentError where no
  // server runs.
  pid_t put(Cluster& cluster, const Node& node, const std::string& id) {
    const pid_t pid = cluster.status(node).pid;
    put(cluster, node, pid, id);
    return pid;
  }

  // The same for that process only: wake() would not wake one that took its place.
  void put(Cluster& cluster, const Node& node, pid_t pid, const std::string& id) {
    const std::lock_guard lock(mutex_);
    cluster.signal_process(node, pid, SIGSTOP);
    holders_[{node.text(), pid}].insert(id);
  }

  // The same for the server's first process alone.
  pid_t put_first(Cluster& cluster, const Node& node, const std::string& id) {
    const std::lock_guard lock(mutex_);
    cluster.signal_first(node, SIGSTOP);
    const pid_t pid = cluster.status(node).pid;
    holders_[{node.text(), pid}].insert(id);
    return pid;
  }

  // SIGCONT, where that process still is the node's and nobody else wants it stopped.
  // Harmless where it was not stopped.
  void wake(Cluster& cluster, const Node& node, pid_t pid, const std::string& id) {
    const std::lock_guard lock(mutex_);
    const Place place{node.text(), pid};
    std::set<std::string>& ids = holders_[place];
    ids.erase(id);
    if (!ids.empty()) return;
    holders_.erase(place);
    if (!frozen_) cluster.signal_process(node, pid, SIGCONT);
  }

  // By anybody but `id`.
  bool is_held(const Node& node, pid_t pid, const std::string& id) const {
    const std::lock_guard lock(mutex_);
    const auto it = holders_.find({node.text(), pid});
    return it != holders_.end() && it->second.size() > it->second.count(id);
  }

  // From now on nobody is woken.
  void freeze() {
    const std::lock_guard lock(mutex_);
    frozen_ = true;
  }

 private:
  using Place = std::pair<std::string, pid_t>;  // Numbers of two machines may be the same.

  mutable std::mutex mutex_;  // Guards all below.
  std::map<Place, std::set<std::string>> holders_;
  bool frozen_ = false;
};

}  // namespace clew
