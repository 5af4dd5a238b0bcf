#pragma once

#include <set>
#include <stdexcept>

#include "harness/systems/etcd/etcd_directory_client.h"
#include "harness/systems/etcd/etcd_protobuf.h"

namespace clew {

// From etcd's rpc.proto and kv.proto.
namespace api_field {
inline constexpr std::uint32_t cluster = 1, header_revision = 3, member = 2, term = 4,
                               status_leader = 4;
inline constexpr std::uint32_t key = 1, range_end = 2, range_revision = 4, kvs = 2, revision = 1;
inline constexpr std::uint32_t put_value = 2, put_lease = 3, put_wants_previous = 4,
                               put_keeps_value = 5, put_keeps_lease = 6, put_previous = 2;
inline constexpr std::uint32_t delete_wants_previous = 3, delete_previous = 3;
inline constexpr std::uint32_t kv_modified = 3, kv_value = 5, kv_lease = 6;
inline constexpr std::uint32_t compare = 1, success = 2, failure = 3, succeeded = 2;
inline constexpr std::uint32_t op_put = 2, op_delete = 3, op_txn = 4, results = 3, deleted = 2;
inline constexpr std::uint32_t target = 2, compared_key = 3, compared_lease = 8, by_lease = 4;
inline constexpr std::uint32_t wanted_time = 1, lease = 1, wants_keys = 2;
inline constexpr std::uint32_t granted_lease = 2, time_left = 3, granted_time = 4, keys = 5,
                               leases = 2;
inline constexpr std::uint32_t create = 1, cancel = 2, cancel_id = 1, wanted_id = 7, fragments = 8;
inline constexpr std::uint32_t created = 3, canceled = 4, events = 11, event_kv = 2;
inline constexpr std::uint32_t start_revision = 3, watch_id = 2, compacted_at = 5,
                               cancel_reason = 6;
inline constexpr std::uint32_t progress = 3, filter = 5, watch_wants_previous = 6,
                               event_previous = 3;
}  // namespace api_field

// Sends the requests of one `check-api`, and collects its results. A method is such as "KV/Put".
class EtcdApiSession {
 public:
  struct Group {
    const char* topic;
    void (*check)(EtcdApiSession&);
  };
  // Ends a group of checks that cannot go on.
  struct Unanswered : std::runtime_error {
    using runtime_error::runtime_error;
  };

  EtcdApiSession(const Op& op, const EtcdDirectoryClient::Call& call,
                 const EtcdDirectoryClient::Stream& stream, Deadline deadline);

  Completion run(const Group& group);

  const Op& op() const { return op_; }
  const std::string& key() const { return key_; }  // No other operation uses it.

  // Returns the response to a valid request.
  std::string send(const std::string& method, const std::string& request);
  bool is_rejected(const std::string& method, const std::string& request);
  // The responses that come at once; at least one.
  std::vector<std::string> watch(std::vector<std::string> requests);
  // The responses within `time`, plus as long as the requests so far took.
  std::vector<std::string> watch_for(Nanos time, const GrpcRequests& requests);

  void expect(const std::string& what, Value expected, Value actual);
  void expect_rejection(const std::string& what, const std::string& method,
                        const std::string& request);
  // For what may be late or lost in one try, but not in all tries of a run.
  void sometimes(const std::string& what, bool arrived);

 private:
  bool is_overtaken(Nanos waited);
  void check_header(const std::string& method, const std::string& response);

  const Op& op_;
  const EtcdDirectoryClient::Call& call_;
  const EtcdDirectoryClient::Stream& stream_;
  const Deadline begin_ = Clock::now(), deadline_;
  const std::string key_;
  std::set<std::string> checked_headers_;  // By method.
  Value::List results_;
  std::string topic_;
  int requests_ = 0;
  bool has_evidence_ = false;  // Against the server: it is recorded even if the group ends early.
};

}  // namespace clew
