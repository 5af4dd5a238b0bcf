#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "harness/cluster.h"
#include "harness/net/http.h"
#include "harness/systems/client_connection.h"

namespace clew {

enum class Tls : std::uint8_t { no, yes };

// What a client asks one port of one node over HTTP. One connection, dialled at the first request
// and again once it cannot be used any more.
class NodeHttp {
 public:
  NodeHttp(Cluster& cluster, Node node, std::uint16_t port, Tls tls = Tls::no)
      : cluster_(cluster),
        node_(std::move(node)),
        port_(port),
        tls_(tls),
        access_(access_to(cluster, node_)) {}

  // The request goes out at most once, whatever happens: see HttpResult::Fate.
  HttpResult send(const HttpRequest& request, Deadline deadline);
  // Likewise, on a connection of its own, for an answer without an end: see HttpConnection.
  HttpResult stream(const HttpRequest& request, Deadline deadline,
                    const std::function<void(std::string_view)>& on_piece);
  // The same for a stream of lines; `on_line` gets each whole one, without its end.
  HttpResult stream_lines(const HttpRequest& request, Deadline deadline,
                          const std::function<void(const std::string&)>& on_line);

 private:
  HttpResult send_as_is(const HttpRequest& request, Deadline deadline);
  std::optional<HttpConnection> dial(Deadline deadline, std::string& why);

  Cluster& cluster_;
  const Node node_;
  const std::uint16_t port_;
  const Tls tls_;  // Unverified, for servers that clew started. `access_` overrides it.
  const NodeAccess* access_;
  std::optional<HttpConnection> connection_;
};

// One request on a connection of its own.
HttpResult ask_once(Cluster& cluster, const Node& node, std::uint16_t port,
                    const HttpRequest& request, Deadline deadline);

HttpRequest json_post(std::string path, std::string json);
std::string http_url(const Node& node, std::uint16_t port);  // "http://10.88.0.1:2379"
std::string not_understood(const HttpResult& result);        // The error for an unexpected body.

}  // namespace clew
