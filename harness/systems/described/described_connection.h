#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "harness/cluster.h"
#include "harness/net/http.h"
#include "harness/net/redis_connection.h"
#include "harness/systems/described/answer.h"
#include "harness/systems/described/redirect.h"

namespace clew {

// What became of one request. Without an answer it says why in `error`, and whether a byte left.
struct DescribedReply {
  std::optional<StoreAnswer> answer{};
  std::optional<Redirect> redirect{};  // What the answer says, where it names another node.
  bool sent = false;
  std::string error{};
  std::map<std::string, std::string> headers{};
  std::string node{};     // That was asked last.
  std::string request{};  // For people, masked: "GET /kv/k7".
  std::string path{};     // Of an HTTP request.
};

// The connection to one node, in the protocol of what is sent.
class DescribedConnection {
 public:
  // `system` outlives it. `port` 0: that of the clients.
  DescribedConnection(const Description& system, Cluster& cluster, Node node,
                      std::uint16_t port = 0)
      : system_(system),
        cluster_(cluster),
        node_(std::move(node)),
        port_(port == 0 ? system.port : port) {}

  // Dials first where there is no usable connection. The request goes out at most once. `own`: the
  // variables of the operation, which a path has encoded; `others`: the rest. `sent_by`: what
  // another node answered to the same.
  DescribedReply ask(const RequestTemplate& request, const Variables& own, const Variables& others,
                     Deadline deadline, const Redirect& sent_by = {});
  const Node& node() const { return node_; }

 private:
  DescribedReply ask_http(const HttpRequest& request, const RequestTemplate& source,
                          Deadline deadline);
  DescribedReply ask_redis(const std::vector<std::string>& words, const Variables& others,
                           Deadline deadline, bool asking);
  std::string dial_redis(const Variables& others, Deadline deadline);
  std::string address() const { return system_.client_address(node_); }

  const Description& system_;
  Cluster& cluster_;
  const Node node_;
  const std::uint16_t port_;
  std::optional<HttpConnection> http_{};
  std::optional<RedisConnection> redis_{};
};

}  // namespace clew
