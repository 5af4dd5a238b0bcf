#pragma once

#include <functional>
#include <optional>
#include <string>

#include "harness/cluster.h"

namespace clew {

struct Credentials;
struct NodeAccess;

// The token for the requests to one etcd node: that of --token-file, or the result of a login.
class EtcdAuth {
 public:
  // Returns the token; empty and `why` if there is none.
  using Login = std::function<std::string(const Credentials&, std::string& why)>;

  EtcdAuth(const Cluster& cluster, const Node& node);

  // Empty if none is needed. Nothing, and `why`, if the login fails.
  std::optional<std::string> token(const Login& login, Deadline deadline, std::string& why) const;
  // If `error` says that `token` has expired, the next request logs in again.
  void note_error(const std::string& token, const std::string& error) const;

 private:
  NodeAccess* access_;
};

}  // namespace clew
