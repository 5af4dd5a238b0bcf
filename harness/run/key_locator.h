#pragma once

#include <condition_variable>
#include <deque>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <unordered_map>
#include <vector>

#include "harness/records/groups.h"
#include "harness/system.h"

namespace clew {

// Asks the system which group has each key that the load uses, and finds unused keys for each
// group. No client waits for that. Thread-safe.
class KeyLocator {
 public:
  // `on_found` sees each change, one at a time. It must not call this object.
  KeyLocator(Cluster& cluster, System& system, std::function<Nanos()> now,
             std::function<void(const KeyGroup&)> on_found);

  // Returns when each of `groups` has a spare key, or that has become unlikely.
  void find_spare_keys(const std::vector<std::string>& groups, const std::stop_token& stop);
  void start();
  void stop() { thread_ = {}; }

  // Of a completed operation. Returns the group of its key; "" while that is not known.
  std::string see(const Op& completion, bool has_failed);
  std::string group_of(const std::string& key) const;
  std::optional<std::string> take_spare_key(const std::string& group);
  // Groups have split or merged, so any key may have moved. `groups` should have spare keys.
  void see_new_groups(const std::vector<std::string>& groups);

 private:
  struct Key {
    std::string group{};
    Nanos asked = Nanos::min(), failing_since = Nanos::max();
    int layout = 0;  // The value of `layout_` when it was asked for.
    bool is_queued = false;
  };

  void work(const std::stop_token& stop);
  void locate(const std::string& key);
  bool try_next_key();
  std::optional<std::string> ask(const std::string& key);
  void set_group(const std::string& name, Key& key, const std::string& group);
  void want_spare_keys(const std::vector<std::string>& groups);

  Cluster& cluster_;
  HasPrimary& system_;
  const std::span<const Node> nodes_;
  const std::function<Nanos()> now_;
  const std::function<void(const KeyGroup&)> on_found_;
  std::size_t via_ = 0, tried_keys_ = 0;  // Only the thread that asks uses these.

  mutable std::mutex mutex_;  // Guards the rest.
  std::condition_variable_any has_work_;
  std::unordered_map<std::string, Key> keys_{};
  std::deque<std::string> queue_{};
  std::map<std::string, std::deque<std::string>> spare_{};  // By group.
  std::set<std::string> lacking_{};                         // Groups that want a spare key.
  std::size_t tries_left_ = 0;                              // To find those.
  int layout_ = 0;
  std::jthread thread_;  // Last: it ends before the rest goes.
};

}  // namespace clew
