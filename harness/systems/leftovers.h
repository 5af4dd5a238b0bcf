#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "harness/client.h"
#include "harness/cluster.h"

namespace clew {

// What a run has created on an existing cluster, and removes when it ends. Thread-safe.
class Leftovers {
 public:
  // Keys and leases are noted for every client, by the footprints of its operations. A client notes
  // the others itself: a session is what the server has named, such as the lease of a lock.
  enum class Type : std::uint8_t { key, lease, session, object };
  struct Item {
    std::string id{};    // Of a key, without the prefix.
    Value number{};      // Of a lease, whose id is its Op::key.
    std::string node{};  // If only that one can remove it.
    Deadline expires = Deadline::max();
  };
  using Remove = std::function<std::string(const Item&)>;  // "" if it is gone, else why not.

  explicit Leftovers(std::string prefix) : prefix_(std::move(prefix)) {}

  const std::string& prefix() const { return prefix_; }  // Of all keys: "clew-1f0c92ab-".
  static Deadline request_deadline();                    // For one request of the clean-up.

  // The time to live of a lease that must outlast the run. It matters if clew is killed.
  Nanos longest_use() const;
  void expect_run_of(Nanos time_limit);

  // Sends `op` and notes what it may have created. `client` adds the prefix.
  Completion track(Client& client, const Op& op, Deadline deadline);
  void note(Type type, Item item);

  // Stops at the first that cannot be removed, and says why. A later call goes on from there.
  std::string remove_each(Type type, const Remove& remove);
  // By the operations of the workloads, through a client that adds the prefix.
  std::string revoke_leases(Client& client);
  std::string delete_keys(Client& client, const std::vector<std::string>& operations);

  bool lacks_items() const;  // There were too many to remember.

 private:
  using Name = std::pair<Type, std::string>;
  struct Entry {
    Item item{};
    int open_grants = 0;  // They may still take effect.
    Deadline granted{};
  };

  static Name name_of(Type type, const Item& item);
  Entry* entry_for(Type type, Item item);  // Null if there is no room.
  Completion track_lease(Client& client, const Op& op, Deadline deadline);

  const std::string prefix_;
  mutable std::mutex mutex_;  // Guards all below.
  std::map<Name, Entry> entries_{};
  std::size_t prune_at_ = 0;
  Nanos time_limit_{};
  bool lacks_items_ = false, has_keys_below_ = false;
};

// Null unless it is an ExistingCluster.
Leftovers* leftovers_of(Cluster& cluster);

// Optional interface of an Attachable system, in place of Leftovers::delete_keys().
class RemovesLeftovers {
 public:
  virtual ~RemovesLeftovers() = default;
  // "" if all is gone, else why not. It may then be asked again, through another node.
  virtual std::string remove_leftovers(Cluster& cluster, const Node& via, Leftovers& leftovers) = 0;
};

}  // namespace clew
