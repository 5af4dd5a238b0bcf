#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "harness/net/grpc.h"
#include "harness/systems/etcd/etcd_client.h"

namespace clew {

// A client of one etcd node that sends read, write and cas over gRPC, as etcd's own clients do.
// That costs a server less than its JSON gateway, which also comes up a second later than the
// server. They mean what etcd_client.h says; it also has the operations of
// etcd_directory_client.h.
// All other verbs, and guarded writes, are left to the gateway client.
class EtcdGrpcClient final : public Client {
 public:
  EtcdGrpcClient(Cluster& cluster, const Node& node, const EtcdClientOptions& options)
      : cluster_(cluster),
        node_(node),
        options_(options),
        auth_(cluster, node),
        gateway_(cluster, node, options) {}

  Completion invoke(const Op& op, Deadline deadline) override;
  void lift_read_timeout() override {
    Client::lift_read_timeout();
    gateway_.lift_read_timeout();
  }
  // A read-only transaction, below the default of --max-txn-ops.
  std::size_t largest_read_batch() const override { return 100; }
  std::vector<Completion> read_batch(const std::vector<Op>& reads, Deadline deadline) override;

  struct Status {
    std::uint64_t leader = 0;  // Its member id; 0: the node knows none.
    std::int64_t term = 0;
  };
  std::optional<Status> status(Deadline deadline);  // Nothing where it does not answer.

 private:
  using Send = std::function<GrpcResult(GrpcConnection&, const std::string& token)>;

  Completion read(const Op& op, Deadline deadline);
  Completion write(const Op& op, Deadline deadline);
  Completion cas(const Op& op, Deadline deadline);
  GrpcResult call(std::string_view method, const std::string& request, Deadline deadline);
  GrpcResult stream(std::string_view method, const GrpcRequests& requests, Deadline deadline);
  GrpcResult authorized(const Send& send, Deadline deadline);
  GrpcResult call_with(const std::string& token, const Send& send, Deadline deadline);

  Cluster& cluster_;
  const Node node_;
  const EtcdClientOptions options_;
  const EtcdAuth auth_;
  EtcdClient gateway_;
  std::optional<GrpcConnection> connection_;
};

}  // namespace clew
