#pragma once

#include <cstdint>
#include <string>

#include "harness/cluster.h"
#include "harness/net/http.h"
#include "harness/net/wire.h"

namespace clew {

struct NodeAccess;

// Null unless the node belongs to an existing cluster.
NodeAccess* access_to(const Cluster& cluster, const Node& node);

// Starts TLS on `socket` if the node's cluster uses it, offering the ALPN `protocol` unless that is
// empty. A closed Wire and `why` if that fails: no request was sent then.
Wire secure_client(const Cluster& cluster, const Node& node, Fd socket, const std::string& protocol,
                   Deadline deadline, std::string& why);
// Cluster::dial(), then secure_client().
Wire dial_client(Cluster& cluster, const Node& node, std::uint16_t port,
                 const std::string& protocol, Deadline deadline, std::string& why);

// "a.example:2379", for the Host header.
std::string authority_of(const Cluster& cluster, const Node& node, std::uint16_t port);

// `request` with the path prefix of `access`, and its token unless it has an Authorization.
HttpRequest with_access(HttpRequest request, const NodeAccess& access);
void remove_authorization(HttpRequest& request);

}  // namespace clew
