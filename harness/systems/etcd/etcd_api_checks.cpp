// The requests that no other operation sends. Each has one right response, whatever other clients
// do.

#include "harness/systems/etcd/etcd_api_checks.h"

#include <algorithm>
#include <array>

#include "harness/systems/etcd/etcd_api_session.h"
#include "harness/systems/etcd/etcd_watch_checks.h"

namespace clew {
namespace {

using namespace etcd_protobuf;

constexpr std::int64_t out_of_reach = std::int64_t{1} << 60;  // As a revision, and in seconds.
constexpr std::int64_t years = 100'000'000;                   // Seconds.

void check_malformed_requests(EtcdApiSession& api) {
  using namespace api_field;
  const std::string own = wrapped(key, api.key()), put = wrapped(op_put, own);
  api.expect_rejection("a put without a key", "KV/Put", "");
  api.expect_rejection("a read without a key", "KV/Range", "");
  api.expect_rejection("a delete without a key", "KV/DeleteRange", "");
  api.expect_rejection("a condition without a key", "KV/Txn", wrapped(compare, ""));
  for (const std::uint32_t branch : {api_field::success, api_field::failure}) {
    api.expect_rejection("an empty step", "KV/Txn", wrapped(branch, ""));
    api.expect_rejection("a step without a key", "KV/Txn", wrapped(branch, wrapped(op_put, "")));
    api.expect_rejection(
        "a put within a range delete", "KV/Txn",
        wrapped(branch, put) +
            wrapped(branch, wrapped(op_delete, own + wrapped(range_end, api.key() + '-'))));
  }
  api.expect("whether an empty transaction succeeds", 1,
             number_in(api.send("KV/Txn", ""), succeeded));
}

void check_future_revisions(EtcdApiSession& api) {
  using namespace api_field;
  api.expect_rejection("a read at a future revision", "KV/Range",
                       wrapped(key, api.key()) + numbered(range_revision, out_of_reach));
  api.expect_rejection("a compaction at a future revision", "KV/Compact",
                       numbered(revision, out_of_reach));
  api.expect_rejection("a hash at a future revision", "Maintenance/HashKV",
                       numbered(revision, out_of_reach));
  api.send("Maintenance/Alarm", "");  // It goes through the log, but changes no data.
}

void check_unusual_leases(EtcdApiSession& api) {
  using namespace api_field;
  const std::string absent = numbered(lease, lease_id(api.op(), Value("unknown")));
  api.expect("the time left of an unknown lease", -1,
             number_in(api.send("Lease/LeaseTimeToLive", absent), time_left));
  api.expect("the renewed time of an unknown lease", 0,
             number_in(api.send("Lease/LeaseKeepAlive", absent), time_left));
  api.expect_rejection("a lease of 2^60 seconds", "Lease/LeaseGrant",
                       numbered(wanted_time, out_of_reach));
  const std::string grant = api.send("Lease/LeaseGrant", "");
  api.expect("whether a lease of no time gets the minimum", true, number_in(grant, time_left) > 0);
  // Its expiry would append an entry while the writes pause. It may have expired already.
  api.is_rejected("Lease/LeaseRevoke", numbered(lease, number_in(grant, granted_lease)));
}

void check_keys_of_a_lease(EtcdApiSession& api) {
  using namespace api_field;
  const std::string grant = api.send("Lease/LeaseGrant", numbered(wanted_time, years));
  const std::int64_t id = number_in(grant, granted_lease);
  const std::string own = wrapped(key, api.key()), other = wrapped(key, api.key() + '-');
  for (const std::string& each : {own, other}) api.send("KV/Put", each + numbered(put_lease, id));
  api.send("KV/DeleteRange", other);
  const std::string condition =
      numbered(target, by_lease) + wrapped(compared_key, api.key()) + numbered(compared_lease, id);
  api.expect("whether a condition on a key's lease holds", 1,
             number_in(api.send("KV/Txn", wrapped(compare, condition)), succeeded));
  api.expect("the lease of a key", id,
             number_in(field_in(api.send("KV/Range", own), kvs), kv_lease));
  const std::string status = api.send("Maintenance/Status", ""),
                    all = api.send("Lease/LeaseLeases", "");
  const std::string details =
      api.send("Lease/LeaseTimeToLive", numbered(lease, id) + numbered(wants_keys, 1));
  const std::string renewal = api.send("Lease/LeaseKeepAlive", numbered(lease, id));
  api.sometimes("the full time of a renewed lease", number_in(renewal, time_left) == years);
  const std::string revocation = api.send("Lease/LeaseRevoke", numbered(lease, id));
  // The list and the details are not linearizable. Only a leader that has applied the writes itself
  // knows them.
  if (number_in(status, status_leader) != header_number(status, member) ||
      header_number(grant, term) != header_number(revocation, term))
    return;
  Value::List attached;
  for (const std::string_view each : fields_in(details, keys))
    attached.emplace_back(std::string(each));
  api.expect("the keys of a lease", Value::List{Value(api.key())}, std::move(attached));
  api.expect("the granted time of a lease", years, number_in(details, granted_time));
  api.expect("how often a lease is listed", 1,
             std::ranges::count(fields_in(all, leases), numbered(lease, id)));
}

void check_previous_values(EtcdApiSession& api) {
  using namespace api_field;
  const std::string own = wrapped(key, api.key());
  const auto value_in = [](const std::string& response, std::uint32_t field) {
    return std::string(field_in(field_in(response, field), kv_value));
  };
  api.send("KV/Put", own + wrapped(put_value, "1"));
  const std::string second = own + wrapped(put_value, "2");
  api.expect_rejection("a put that keeps and sets the value", "KV/Put",
                       second + numbered(put_keeps_value, 1));
  api.expect_rejection("a put that keeps and sets the lease", "KV/Put",
                       second + numbered(put_lease, 1) + numbered(put_keeps_lease, 1));
  api.expect("the value before a put", "1",
             value_in(api.send("KV/Put", second + numbered(put_wants_previous, 1)), put_previous));
  api.expect("the value before a delete", "2",
             value_in(api.send("KV/DeleteRange", own + numbered(delete_wants_previous, 1)),
                      delete_previous));
}

// Only the two branches of one transaction may write the same key.
void check_overlapping_steps(EtcdApiSession& api) {
  using namespace api_field;
  const std::string own = wrapped(key, api.key());
  const std::string put = wrapped(op_put, own), erase = wrapped(op_delete, own);
  const auto in_order = [](const std::string& first, const std::string& second) {
    return wrapped(api_field::success, first) + wrapped(api_field::success, second);
  };
  for (const std::uint32_t branch : {api_field::success, api_field::failure}) {
    const auto nested = [branch](const std::string& step) {
      return wrapped(op_txn, wrapped(branch, step));
    };
    api.expect_rejection("a put after a nested put", "KV/Txn", in_order(nested(put), put));
    api.expect_rejection("two nested puts", "KV/Txn", in_order(nested(put), nested(put)));
    api.expect_rejection("a put after a nested delete", "KV/Txn", in_order(nested(erase), put));
    api.expect_rejection("a nested put after a delete", "KV/Txn", in_order(erase, nested(put)));
  }
  api.send("KV/Txn",
           wrapped(api_field::success, wrapped(op_txn, wrapped(api_field::success, put) +
                                                           wrapped(api_field::failure, put))));
  const std::string twice = api.send("KV/Txn", in_order(erase, erase));
  Value::List counts;
  for (const std::string_view result : fields_in(twice, results))
    counts.emplace_back(number_in(field_in(result, op_delete), deleted));
  api.expect("the counts of two deletes of one key", Value::List{1, 0}, std::move(counts));
}

}  // namespace

Completion check_etcd_api(const Op& op, const EtcdDirectoryClient::Call& call,
                          const EtcdDirectoryClient::Stream& stream, Deadline deadline) {
  constexpr auto groups = std::to_array<EtcdApiSession::Group>({
      {"malformed requests", check_malformed_requests},
      {"future revisions", check_future_revisions},
      {"unusual leases", check_unusual_leases},
      {"keys of a lease", check_keys_of_a_lease},
      {"invalid watches", check_invalid_watches},
      {"watch from now", check_watch_from_now},
      {"previous values", check_previous_values},
      {"past events", check_past_events},
      {"overlapping steps", check_overlapping_steps},
      {"new events", check_new_events},
      {"slow watchers", check_slow_watchers},
      {"requested progress", check_requested_progress},
  });
  EtcdApiSession api(op, call, stream, deadline);
  announce_watch_checks(api);
  return api.run(groups.at(static_cast<std::size_t>(op.value.as_int()) % groups.size()));
}

}  // namespace clew
