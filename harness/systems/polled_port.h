#pragma once

#include <cstdint>
#include <memory>

#include "harness/systems/kept_connections.h"
#include "harness/systems/node_http.h"

namespace clew {

// Like ask_once(), on KeptConnections.
class PolledPort {
 public:
  explicit PolledPort(std::uint16_t port) : port_(port) {}

  HttpResult ask(Cluster& cluster, const Node& node, const HttpRequest& request,
                 Deadline deadline) {
    HttpResult result;
    connections_.ask(
        cluster, node, [&] { return std::make_unique<NodeHttp>(cluster, node, port_); },
        [&](NodeHttp& connection) {
          result = connection.send(request, deadline);
          return result.fate == HttpResult::Fate::answered;
        });
    return result;
  }

 private:
  const std::uint16_t port_;
  KeptConnections<NodeHttp> connections_{};
};

}  // namespace clew
