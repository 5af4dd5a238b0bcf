#include "harness/systems/client_connection.h"

#include <algorithm>

#include "harness/net/dial.h"
#include "harness/systems/access.h"
#include "harness/util/text.h"

namespace clew {
namespace {

bool is_authorization(const std::pair<std::string, std::string>& header) {
  return ascii_lower(header.first) == "authorization";
}

}  // namespace

NodeAccess* access_to(const Cluster& cluster, const Node& node) {
  const auto* existing = dynamic_cast<const ExistingCluster*>(&cluster);
  return existing == nullptr ? nullptr : existing->access(node);
}

Wire secure_client(const Cluster& cluster, const Node& node, Fd socket, const std::string& protocol,
                   Deadline deadline, std::string& why) {
  const NodeAccess* access = access_to(cluster, node);
  if (!socket || access == nullptr || !access->tls) return {std::move(socket)};
  return Wire::under_tls(std::move(socket), *access->tls, node.address, protocol, deadline, why);
}

Wire dial_client(Cluster& cluster, const Node& node, std::uint16_t port,
                 const std::string& protocol, Deadline deadline, std::string& why) {
  return secure_client(cluster, node, cluster.dial(node, port, deadline, why), protocol, deadline,
                       why);
}

std::string authority_of(const Cluster& cluster, const Node& node, std::uint16_t port) {
  const auto* existing = dynamic_cast<const ExistingCluster*>(&cluster);
  return existing != nullptr ? existing->authority(node, port)
                             : url_host(node.address) + ":" + std::to_string(port);
}

HttpRequest with_access(HttpRequest request, const NodeAccess& access) {
  request.path.insert(0, access.path_prefix);
  if (!access.credentials.token.empty() &&
      std::none_of(request.headers.begin(), request.headers.end(), is_authorization))
    request.headers.emplace_back("Authorization", "Bearer " + access.credentials.token);
  return request;
}

void remove_authorization(HttpRequest& request) {
  std::erase_if(request.headers, is_authorization);
}

}  // namespace clew
