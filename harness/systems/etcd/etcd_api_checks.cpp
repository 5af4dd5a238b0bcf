// The requests that no other operation sends. Each has one right response, whatever other clients
// do. Messages and field numbers are those of etcd's rpc.proto and kv.proto.

#include "harness/systems/etcd/etcd_api_checks.h"

#include <algorithm>
#include <array>
#include <protozero/pbf_writer.hpp>
#include <stdexcept>

#include "harness/systems/etcd/etcd_protobuf.h"

namespace clew {
namespace {

using namespace etcd_protobuf;

namespace api_field {
constexpr std::uint32_t header = 1, member = 2, term = 4, status_leader = 4;
constexpr std::uint32_t key = 1, range_end = 2, range_revision = 4, kvs = 2, revision = 1;
constexpr std::uint32_t put_value = 2, put_lease = 3, put_wants_previous = 4, put_keeps_value = 5,
                        put_keeps_lease = 6, put_previous = 2;
constexpr std::uint32_t delete_wants_previous = 3, delete_previous = 3;
constexpr std::uint32_t kv_modified = 3, kv_value = 5, kv_lease = 6;
constexpr std::uint32_t compare = 1, success = 2, failure = 3, succeeded = 2;
constexpr std::uint32_t op_put = 2, op_delete = 3;
constexpr std::uint32_t target = 2, compared_key = 3, compared_lease = 8, by_lease = 4;
constexpr std::uint32_t wanted_time = 1, lease = 1, wants_keys = 2;
constexpr std::uint32_t granted_lease = 2, time_left = 3, granted_time = 4, keys = 5, leases = 2;
constexpr std::uint32_t create = 1, cancel = 2, cancel_id = 1, wanted_id = 7, fragments = 8;
constexpr std::uint32_t created = 3, canceled = 4, events = 11, event_kv = 2;
constexpr std::uint32_t start_revision = 3, watch_id = 2, compacted_at = 5;
}  // namespace api_field

constexpr std::int64_t out_of_reach = std::int64_t{1} << 60;  // As a revision, and in seconds.
constexpr std::int64_t years = 100'000'000;                   // Seconds.
constexpr Nanos check_watch_time = std::chrono::milliseconds(60);
// etcd serves watchers that are behind every 100 ms.
constexpr Nanos catch_up_time = std::chrono::milliseconds(250);

std::string numbered(std::uint32_t field, std::int64_t number) {
  std::string message;
  protozero::pbf_writer(message).add_int64(field, number);
  return message;
}

std::int64_t header_number(std::string_view response, std::uint32_t field) {
  return number_in(field_in(response, api_field::header), field);
}

class ApiChecks {
 public:
  ApiChecks(const Op& op, const EtcdDirectoryClient::Call& call,
            const EtcdDirectoryClient::Stream& stream, Deadline deadline)
      : op_(op),
        call_(call),
        stream_(stream),
        deadline_(deadline),
        key_(etcd_key_of(op) + to_json(op.value)) {}

  Completion run() {
    constexpr std::array groups{&ApiChecks::malformed_requests, &ApiChecks::future_revisions,
                                &ApiChecks::unusual_leases,     &ApiChecks::keys_of_a_lease,
                                &ApiChecks::invalid_watches,    &ApiChecks::watch_from_now,
                                &ApiChecks::previous_values,    &ApiChecks::watch_liveness};
    // A node that is cut off rejects requests too, which must not look like progress.
    const GrpcResult read = call_("/etcdserverpb.KV/Range", wrapped(api_field::key, key_),
                                  Clock::now() + left(deadline_) / 4);
    if (!read.ok()) return Completion::fail(read.error);
    try {
      (this->*groups.at(static_cast<std::size_t>(op_.value.as_int()) % groups.size()))();
    } catch (const Unanswered& e) {
      if (!is_wrong_) return Completion::info(e.what());
    }
    return Completion::ok(std::move(results_));
  }

 private:
  struct Unanswered : std::runtime_error {
    using runtime_error::runtime_error;
  };

  void malformed_requests() {
    using namespace api_field;
    const std::string own = wrapped(key, key_), put = wrapped(op_put, own);
    expect_rejection("a put without a key", "KV/Put", "");
    expect_rejection("a read without a key", "KV/Range", "");
    expect_rejection("a delete without a key", "KV/DeleteRange", "");
    expect_rejection("a condition without a key", "KV/Txn", wrapped(compare, ""));
    for (const std::uint32_t branch : {api_field::success, api_field::failure}) {
      expect_rejection("an empty step", "KV/Txn", wrapped(branch, ""));
      expect_rejection("a step without a key", "KV/Txn", wrapped(branch, wrapped(op_put, "")));
      expect_rejection(
          "a put within a range delete", "KV/Txn",
          wrapped(branch, put) +
              wrapped(branch, wrapped(op_delete, own + wrapped(range_end, key_ + '-'))));
    }
    expect("whether an empty transaction succeeds", 1, number_in(send("KV/Txn", ""), succeeded));
  }

  void future_revisions() {
    using namespace api_field;
    expect_rejection("a read at a future revision", "KV/Range",
                     wrapped(key, key_) + numbered(range_revision, out_of_reach));
    expect_rejection("a compaction at a future revision", "KV/Compact",
                     numbered(revision, out_of_reach));
    expect_rejection("a hash at a future revision", "Maintenance/HashKV",
                     numbered(revision, out_of_reach));
    send("Maintenance/Alarm", "");  // It goes through the log, but changes no data.
  }

  void unusual_leases() {
    using namespace api_field;
    const std::string absent = numbered(lease, lease_id(op_, Value("unknown")));
    expect("the time left of an unknown lease", -1,
           number_in(send("Lease/LeaseTimeToLive", absent), time_left));
    expect("the renewed time of an unknown lease", 0,
           number_in(send("Lease/LeaseKeepAlive", absent), time_left));
    expect_rejection("a lease of 2^60 seconds", "Lease/LeaseGrant",
                     numbered(wanted_time, out_of_reach));
    expect("whether a lease of no time gets the minimum", true,
           number_in(send("Lease/LeaseGrant", ""), time_left) > 0);
  }

  void keys_of_a_lease() {
    using namespace api_field;
    const std::string grant = send("Lease/LeaseGrant", numbered(wanted_time, years));
    const std::int64_t id = number_in(grant, granted_lease);
    const std::string own = wrapped(key, key_), other = wrapped(key, key_ + '-');
    for (const std::string& each : {own, other}) send("KV/Put", each + numbered(put_lease, id));
    send("KV/DeleteRange", other);
    const std::string condition =
        numbered(target, by_lease) + wrapped(compared_key, key_) + numbered(compared_lease, id);
    expect("whether a condition on a key's lease holds", 1,
           number_in(send("KV/Txn", wrapped(compare, condition)), succeeded));
    expect("the lease of a key", id, number_in(field_in(send("KV/Range", own), kvs), kv_lease));
    const std::string status = send("Maintenance/Status", ""), all = send("Lease/LeaseLeases", "");
    const std::string details =
        send("Lease/LeaseTimeToLive", numbered(lease, id) + numbered(wants_keys, 1));
    const std::string revocation = send("Lease/LeaseRevoke", numbered(lease, id));
    // These two are not linearizable. Only a leader that has applied the writes itself knows them.
    if (number_in(status, status_leader) != header_number(status, member) ||
        header_number(grant, term) != header_number(revocation, term))
      return;
    Value::List attached;
    for (const std::string_view each : fields_in(details, keys))
      attached.emplace_back(std::string(each));
    expect("the keys of a lease", Value::List{Value(key_)}, std::move(attached));
    expect("the granted time of a lease", years, number_in(details, granted_time));
    expect("how often a lease is listed", 1,
           std::ranges::count(fields_in(all, leases), numbered(lease, id)));
  }

  void previous_values() {
    using namespace api_field;
    const std::string own = wrapped(key, key_);
    const auto value_in = [](const std::string& response, std::uint32_t field) {
      return std::string(field_in(field_in(response, field), kv_value));
    };
    send("KV/Put", own + wrapped(put_value, "1"));
    const std::string second = own + wrapped(put_value, "2");
    expect_rejection("a put that keeps and sets the value", "KV/Put",
                     second + numbered(put_keeps_value, 1));
    expect_rejection("a put that keeps and sets the lease", "KV/Put",
                     second + numbered(put_lease, 1) + numbered(put_keeps_lease, 1));
    expect("the value before a put", "1",
           value_in(send("KV/Put", second + numbered(put_wants_previous, 1)), put_previous));
    expect("the value before a delete", "2",
           value_in(send("KV/DeleteRange", own + numbered(delete_wants_previous, 1)),
                    delete_previous));
  }

  void invalid_watches() {
    using namespace api_field;
    const std::string own = wrapped(key, key_);
    const std::string valid = wrapped(create, own + numbered(wanted_id, 7));
    const std::string stop = wrapped(cancel, numbered(cancel_id, 7));
    std::vector<std::string> responses =
        watch({wrapped(create, own + wrapped(range_end, etcd_key_of(op_))), valid, valid, stop,
               stop, valid});
    std::erase_if(responses, [](const std::string& it) { return number_in(it, created) == 0; });
    const std::array<std::pair<const char*, int>, 4> in_order{
        {{"whether a watch of an inverted range is refused", 1},
         {"whether a watch with a new id is refused", 0},
         {"whether a watch with an id in use is refused", 1},
         {"whether a watch with a released id is refused", 0}}};
    for (std::size_t i = 0; i < std::min(responses.size(), in_order.size()); ++i)
      expect(in_order.at(i).first, in_order.at(i).second, number_in(responses[i], canceled));
  }

  // Of all keys, so that every revision has an event.
  void watch_from_now() {
    using namespace api_field;
    const std::string open(1, '\0');
    const std::vector<std::string> responses = watch(
        {wrapped(create, wrapped(key, open) + wrapped(range_end, open) + numbered(fragments, 1))});
    std::int64_t latest = revision_in(responses.front()), skipped = 0;
    for (const std::string& response : responses)
      for (const std::string_view event : fields_in(response, events)) {
        const std::int64_t next = number_in(field_in(event, event_kv), kv_modified);
        skipped += std::max<std::int64_t>(next - latest - 1, 0);
        latest = std::max(latest, next);
      }
    expect("the revisions that a watch of all keys skips", 0, skipped);
  }

  // A watch that stays silent has no wrong event for another check to find.
  void watch_liveness() {
    using namespace api_field;
    constexpr std::int64_t cancelled_watch = 1, compacted_watch = 6;  // Ids count from 1.
    const Deadline begin = Clock::now();
    const std::string own = wrapped(key, key_);
    const std::int64_t put = revision_in(send("KV/Put", own));
    const std::int64_t deletion = revision_in(send("KV/DeleteRange", own));
    const std::string from_put = own + numbered(start_revision, put);
    std::vector<std::pair<const char*, std::string>> watchers{
        {"the confirmation of a cancelled watch", from_put},
        {"the past events of a key", from_put},
        {"the past events of a range", from_put + wrapped(range_end, key_ + '-')},
        {"the past events of an open range", from_put + wrapped(range_end, std::string(1, '\0'))},
        {"the delete at which a watch starts", own + numbered(start_revision, deletion)}};
    if (is_rejection(call_("/etcdserverpb.KV/Range", own + numbered(range_revision, 1), deadline_)))
      watchers.emplace_back("the notice that a watch is compacted",
                            own + numbered(start_revision, 1));
    const Nanos enough = catch_up_time + (Clock::now() - begin);
    if (left(deadline_) < enough) throw Unanswered("too slow to time a watch");

    std::vector<std::string> requests;
    requests.reserve(watchers.size() + 1);
    for (const auto& [what, request] : watchers)
      requests.push_back(wrapped(create, request + numbered(wanted_id, std::ssize(requests) + 1)));
    requests.push_back(wrapped(cancel, numbered(cancel_id, cancelled_watch)));
    const std::vector<std::string> responses = watch(requests, enough);
    send("KV/Range", own);  // The node still serves.
    for (const std::string& response : responses)
      if (number_in(response, compacted_at) > put) throw Unanswered("its events were compacted");

    for (std::int64_t id = 0; const auto& [what, request] : watchers) {
      const auto completes = [&, wanted = ++id](const std::string& response) {
        if (number_in(response, watch_id) != wanted) return false;
        if (wanted == cancelled_watch) return number_in(response, canceled) != 0;
        if (wanted == compacted_watch) return number_in(response, compacted_at) > 0;
        return std::ranges::any_of(fields_in(response, events), [&](std::string_view event) {
          return number_in(field_in(event, event_kv), kv_modified) == deletion;
        });
      };
      results_.emplace_back(
          Value::List{what, "sometimes", std::ranges::any_of(responses, completes)});
    }
  }

  void expect(const std::string& what, Value expected, Value actual) {
    is_wrong_ = is_wrong_ || expected != actual;
    results_.emplace_back(Value::List{what, std::move(expected), std::move(actual)});
  }

  void expect_rejection(const std::string& what, const std::string& method,
                        const std::string& request) {
    const GrpcResult result = call_("/etcdserverpb." + method, request, deadline_);
    if (!result.ok() && !is_rejection(result)) throw Unanswered(result.error);
    expect(what, "rejected", result.ok() ? "accepted" : "rejected");
  }

  std::string send(const std::string& method, const std::string& request) {
    GrpcResult result = call_("/etcdserverpb." + method, request, deadline_);
    if (is_rejection(result)) expect("a valid " + method, "accepted", result.error);
    if (!result.ok()) throw Unanswered(result.error);
    return std::move(result.message);
  }

  std::vector<std::string> watch(const std::vector<std::string>& requests,
                                 Nanos time = check_watch_time) {
    GrpcResult result =
        stream_("/etcdserverpb.Watch/Watch", requests, std::min(deadline_, Clock::now() + time));
    if (result.messages.empty()) throw Unanswered("no watch was confirmed");
    return std::move(result.messages);
  }

  const Op& op_;
  const EtcdDirectoryClient::Call& call_;
  const EtcdDirectoryClient::Stream& stream_;
  const Deadline deadline_;
  const std::string key_;  // No other operation uses it.
  Value::List results_;
  bool is_wrong_ = false;
};

}  // namespace

Completion check_etcd_api(const Op& op, const EtcdDirectoryClient::Call& call,
                          const EtcdDirectoryClient::Stream& stream, Deadline deadline) {
  return ApiChecks(op, call, stream, deadline).run();
}

}  // namespace clew
