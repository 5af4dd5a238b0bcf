#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include "harness/cluster.h"

namespace clew {

// One idle connection to each node, for requests that are polled: accepting a connection costs a
// server more than such a request. Thread-safe; requests that overlap get a connection each.
template <class Connection>
class KeptConnections {
 public:
  // Returns `request(connection)`, where `make()` returns a std::unique_ptr to a new one. It is
  // kept only if the result converts to true, since its server may be gone without having closed
  // it.
  template <class Make, class Request>
  auto ask(const Cluster& cluster, const Node& node, const Make& make, const Request& request) {
    const Key key{&cluster, node.name};
    std::unique_ptr<Connection> connection = exchange(key, nullptr);
    if (!connection) connection = make();
    auto result = request(*connection);
    if (result) exchange(key, std::move(connection));
    return result;
  }

 private:
  using Key = std::pair<const Cluster*, std::string>;

  std::unique_ptr<Connection> exchange(const Key& key, std::unique_ptr<Connection> connection) {
    const std::lock_guard lock(mutex_);
    return std::exchange(idle_[key], std::move(connection));
  }

  std::mutex mutex_;
  std::map<Key, std::unique_ptr<Connection>> idle_{};
};

}  // namespace clew
