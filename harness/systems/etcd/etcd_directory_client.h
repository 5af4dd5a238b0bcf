#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/client.h"
#include "harness/net/grpc.h"
#include "harness/systems/etcd/etcd_client.h"
#include "harness/systems/verb_table.h"

namespace clew {

// The operations on the keys below a prefix (docs/reference/client-protocol.md), each as one gRPC
// call.
class EtcdDirectoryClient {
 public:
  using Call =
      std::function<GrpcResult(std::string_view method, const std::string& request, Deadline)>;
  using Stream =
      std::function<GrpcResult(std::string_view method, const GrpcRequests& requests, Deadline)>;

  EtcdDirectoryClient(Cluster& cluster, Node node, const EtcdClientOptions& options, Call call,
                      Stream stream)
      : cluster_(cluster),
        node_(std::move(node)),
        options_(options),
        call_(std::move(call)),
        stream_(std::move(stream)) {}

  static const std::vector<std::string>& verbs();
  static bool only_reads(const Op& op);

  // Throws protozero::exception if the response is not etcd's.
  Completion invoke(const Op& op, Deadline deadline) { return table().invoke(*this, op, deadline); }

 private:
  static const VerbTable<EtcdDirectoryClient>& table();

  Completion range(const Op& op, Deadline deadline);
  Completion query(const Op& op, Deadline deadline);
  Completion erase(const Op& op, Deadline deadline);
  Completion transact(const Op& op, Deadline deadline);
  Completion transact_nested(const Op& op, Deadline deadline);
  Completion check_api(const Op& op, Deadline deadline);
  Completion expiry(const Op& op, Deadline deadline);
  Completion grant_lease(const Op& op, Deadline deadline);
  Completion write_leased(const Op& op, Deadline deadline);
  Completion overwrite(const Op& op, Deadline deadline);
  Completion revoke_lease(const Op& op, Deadline deadline);
  Completion compact(const Op& op, Deadline deadline);
  Completion watch_from(const Op& op, Deadline deadline);

  Cluster& cluster_;
  Node node_;
  EtcdClientOptions options_;
  Call call_;
  Stream stream_;
};

}  // namespace clew
