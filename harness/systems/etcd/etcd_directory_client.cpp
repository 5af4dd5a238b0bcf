#include "harness/systems/etcd/etcd_directory_client.h"

#include <algorithm>
#include <optional>
#include <protozero/pbf_writer.hpp>
#include <span>

#include "harness/records/key_kinds.h"
#include "harness/records/rejection.h"
#include "harness/systems/etcd/etcd_api_checks.h"
#include "harness/systems/etcd/etcd_expiry.h"
#include "harness/systems/etcd/etcd_protobuf.h"
#include "harness/systems/etcd/etcd_query.h"
#include "harness/systems/etcd/etcd_watch.h"
#include "harness/systems/leftovers.h"
#include "harness/systems/stored_value.h"

namespace clew {
namespace {

using namespace etcd_protobuf;

// Field numbers, from etcd's rpc.proto and kv.proto.
namespace rpc {
constexpr std::uint32_t key = 1, range_end = 2, limit = 3, revision = 4, serializable = 7;
constexpr std::uint32_t put_value = 2, put_lease = 3, put_keeps_value = 5, put_keeps_lease = 6;
constexpr std::uint32_t kvs = 2, kv_value = 5, deleted = 2;
constexpr std::uint32_t put_wants_previous = 4, put_previous = 2, delete_wants_previous = 3,
                        delete_previous = 3;
constexpr std::uint32_t compare = 1, success = 2, failure = 3, succeeded = 2, responses = 3;
constexpr std::uint32_t op_range = 1, op_put = 2, op_delete = 3, op_txn = 4;
constexpr std::uint32_t result = 1, target = 2, compared_key = 3, created = 5, compared_value = 7;
constexpr std::uint32_t grant_ttl = 1, grant_id = 2, revoke_id = 1, compact_revision = 1;
constexpr std::uint32_t compact_waits = 2;  // "physical"
constexpr std::int32_t equal = 0, not_equal = 3, by_creation = 1, by_value = 3;
}  // namespace rpc

constexpr std::int64_t lease_seconds = 100'000'000;  // It never expires.
constexpr std::string_view no_such_lease = "etcdserver: requested lease not found";
constexpr std::string_view no_such_key = "etcdserver: key not found";
constexpr std::string_view duplicate_key = "etcdserver: duplicate key given in txn request";
constexpr std::string_view compacted_revision =
    "etcdserver: mvcc: required revision has been compacted";
constexpr std::string_view future_revision =
    "etcdserver: mvcc: required revision is a future revision";

// The start of a range, put or delete request.
std::string key_request(const std::string& key) {
  std::string request;
  protozero::pbf_writer(request).add_bytes(rpc::key, key);
  return request;
}

std::string put_request(const std::string& key, const Value& value) {
  std::string request = key_request(key);
  protozero::pbf_writer(request).add_bytes(rpc::put_value, stored_bytes(value));
  return request;
}

// The same for the keys from "from" to "to", or else for all with the prefix.
std::string bounded_request(const Op& op) {
  const std::string prefix = etcd_key_of(op);
  const Value *from = op.value.find("from"), *to = op.value.find("to");
  std::string request = key_request(from == nullptr ? prefix : prefix + from->as_text());
  std::string end = prefix;
  ++end.back();
  protozero::pbf_writer(request).add_bytes(
      rpc::range_end, to == nullptr || to->as_text().empty() ? end : prefix + to->as_text());
  return request;
}

std::string condition_message(const std::string& prefix, const Value::List& condition) {
  const Value& value = condition.at(2);
  std::string message;
  protozero::pbf_writer out(message);
  out.add_enum(rpc::result, condition.at(1) == Value("=") ? rpc::equal : rpc::not_equal);
  out.add_enum(rpc::target, value.is_nil() ? rpc::by_creation : rpc::by_value);
  out.add_bytes(rpc::compared_key, prefix + condition.at(0).as_text());
  if (value.is_nil())
    out.add_int64(rpc::created, 0);
  else
    out.add_bytes(rpc::compared_value, stored_bytes(value));
  return message;
}

std::string step_message(const std::string& prefix, const Value::List& step) {
  const std::string key = prefix + step.at(1).as_text();
  const bool gets = step.at(0) == Value("get"), puts = step.at(0) == Value("put");
  std::string request = puts ? put_request(key, step.at(2)) : key_request(key);
  if (!gets)
    protozero::pbf_writer(request).add_bool(
        puts ? rpc::put_wants_previous : rpc::delete_wants_previous, true);
  std::string message;
  protozero::pbf_writer(message).add_message(gets   ? rpc::op_range
                                             : puts ? rpc::op_put
                                                    : rpc::op_delete,
                                             request);
  return message;
}

struct InvalidStep {
  std::string message{};
  std::string_view error{};
};

// A step for which etcd must reject the whole transaction. The operation decides which one.
InvalidStep invalid_step(const Op& op) {
  const std::string key = etcd_key_of(op) + "z";
  const auto nested = [](const std::string& first, const std::string& second) {
    return wrapped(rpc::op_txn, wrapped(rpc::success, first) + wrapped(rpc::success, second));
  };
  const std::string put = wrapped(rpc::op_put, put_request(key, Value(0)));
  std::string request = key_request(key);
  protozero::pbf_writer out(request);
  switch (std::hash<std::string>()(to_json(op.value)) % 7) {
    case 0: return {nested(put, put), duplicate_key};
    case 1: return {nested(put, wrapped(rpc::op_delete, request)), duplicate_key};
    case 2:
      out.add_bool(rpc::put_keeps_value, true);
      return {wrapped(rpc::op_put, request), no_such_key};
    case 3:
      out.add_bool(rpc::put_keeps_lease, true);
      return {wrapped(rpc::op_put, request), no_such_key};
    case 4:  // Nested, as other members skip the reads of the outer level (etcd issue 18667).
      out.add_int64(rpc::revision, std::int64_t{1} << 60);
      return {nested(put, wrapped(rpc::op_range, request)), future_revision};
    default:
      out.add_int64(rpc::put_lease, lease_id(op, Value("none")));
      return {wrapped(rpc::op_put, request), no_such_lease};
  }
}

// Of three conditions, the last two go into a nested transaction, which means the same.
std::string txn_message(const Op& op, std::span<const Value> conditions, bool is_invalid) {
  const std::string prefix = etcd_key_of(op);
  const bool nests = conditions.size() == 3;
  std::string message;
  protozero::pbf_writer out(message);
  for (const Value& condition : nests ? conditions.first(1) : conditions)
    out.add_message(rpc::compare, condition_message(prefix, condition.as_list()));
  if (nests) {
    protozero::pbf_writer(out, rpc::success)
        .add_message(rpc::op_txn, txn_message(op, conditions.subspan(1), is_invalid));
  } else {
    for (const Value& step : op.value.find("then")->as_list())
      out.add_message(rpc::success, step_message(prefix, step.as_list()));
    if (is_invalid) out.add_message(rpc::success, invalid_step(op).message);
  }
  for (const Value& step : op.value.find("else")->as_list())
    out.add_message(rpc::failure, step_message(prefix, step.as_list()));
  if (is_invalid) out.add_message(rpc::failure, invalid_step(op).message);
  return message;
}

std::string_view innermost_txn(std::string_view txn) {
  for (const std::string_view response : fields_in(txn, rpc::responses))
    if (const auto nested = fields_in(response, rpc::op_txn); !nested.empty())
      return nested.front();
  return txn;
}

Value value_in(std::string_view kv) {
  return observed_value(std::string(field_in(kv, rpc::kv_value)));
}

// What each write of a TxnResponse has replaced, null for an absent key.
Value::List previous_values(std::string_view txn) {
  Value::List values;
  for (const std::string_view response : fields_in(txn, rpc::responses))
    for (const auto& [op, field] : {std::pair(rpc::op_put, rpc::put_previous),
                                    std::pair(rpc::op_delete, rpc::delete_previous)})
      for (const std::string_view write : fields_in(response, op)) {
        const std::vector<std::string_view> kvs = fields_in(write, field);
        values.push_back(kvs.empty() ? Value() : value_in(kvs.front()));
      }
  return values;
}

bool is_answer(const GrpcResult& result, std::string_view error) {
  return result.fate == HttpResult::Fate::answered && result.error == error;
}

// Limits, access rights and the revisions that exist are no property of the request.
std::string error_of(const GrpcResult& result) {
  for (const char* words : {" too ", "auth", "user", "required revision"})
    if (result.error.find(words) != std::string::npos) return result.error;
  return std::string(is_rejection(result) ? rejected_as_invalid : "") + result.error;
}

Completion failed_write(const GrpcResult& result) {
  Completion failed = failed_change(result);
  failed.error = error_of(result);
  return failed;
}

// Nothing if the machine is not clew's to look at.
std::optional<std::uint64_t> log_size(const Cluster& cluster, const Node& node) try {
  return cluster.machine(node).size_of(Machine::log_of(""));
} catch (const std::exception&) { return std::nullopt; }

// "restoring mvcc store" and "restored mvcc store" enclose the installation of a snapshot.
bool logs_snapshot(const Cluster& cluster, const Node& node, std::uint64_t from) {
  constexpr std::size_t enough = std::size_t{16} << 20;
  return cluster.machine(node).read(Machine::log_of(""), from, enough).find(" mvcc store") !=
         std::string::npos;
}

}  // namespace

const VerbTable<EtcdDirectoryClient>& EtcdDirectoryClient::table() {
  using Self = EtcdDirectoryClient;
  static const VerbTable<Self> all("etcd's client", {{"range", &Self::range},
                                                     {"scan", &Self::range},
                                                     {"range-at", &Self::range},
                                                     {"query", &Self::query},
                                                     {"delete", &Self::erase},
                                                     {"delete-range", &Self::erase},
                                                     {"transact", &Self::transact},
                                                     {"transact-invalid", &Self::transact},
                                                     {"transact-nested", &Self::transact_nested},
                                                     {"check-api", &Self::check_api},
                                                     {"hold-lease", &Self::expiry},
                                                     {"renew-lease", &Self::expiry},
                                                     {"list-leases", &Self::expiry},
                                                     {"watch-filtered", &Self::watch_from},
                                                     {"watch-versions", &Self::watch_from},
                                                     {"overwrite", &Self::overwrite},
                                                     {"grant-lease", &Self::grant_lease},
                                                     {"write-leased", &Self::write_leased},
                                                     {"revoke-lease", &Self::revoke_lease},
                                                     {"compact", &Self::compact},
                                                     {"watch-crowded", &Self::watch_from},
                                                     {"watch-from", &Self::watch_from},
                                                     {"watch-progress", &Self::watch_from}});
  return all;
}

const std::vector<std::string>& EtcdDirectoryClient::verbs() {
  static const std::vector<std::string> names = table().names();
  return names;
}

bool EtcdDirectoryClient::only_reads(const Op& op) {
  if (op.f != "transact")
    return op.f == "range" || op.f == "scan" || op.f == "range-at" || op.f == "query" ||
           op.f == "list-leases";
  const auto gets = [&](const char* branch) {
    return std::ranges::all_of(op.value.find(branch)->as_list(), [](const Value& step) {
      return step.as_list().at(0) == Value("get");
    });
  };
  return gets("then") && gets("else");
}

Completion EtcdDirectoryClient::range(const Op& op, Deadline deadline) {
  std::string request = bounded_request(op);
  protozero::pbf_writer out(request);
  const Value *limit = op.value.find("limit"), *to = op.value.find("to");
  if (limit != nullptr) out.add_int64(rpc::limit, limit->as_int());
  // etcd's own open bound reaches past the prefix. Of two equal fields the last one counts.
  const bool is_open =
      to != nullptr && to->as_text().empty() && limit != nullptr && limit->as_int() > 0;
  if (is_open) out.add_bytes(rpc::range_end, std::string(1, '\0'));
  if (op.f == "range-at") out.add_int64(rpc::revision, op.value.as_int());
  out.add_bool(rpc::serializable, options_.serializable);
  const GrpcResult result = call_("/etcdserverpb.KV/Range", request, deadline);
  if (is_answer(result, compacted_revision))
    return Completion::fail(std::string(history_forgotten));
  if (!result.ok()) return Completion::fail(error_of(result));
  const std::string prefix = etcd_key_of(op);
  Value::List entries = etcd_entries(prefix, result.message);
  if (is_open) {
    const std::vector<std::string_view> kvs = fields_in(result.message, rpc::kvs);
    while (!entries.empty() &&
           field_in(kvs.at(entries.size() - 1), rpc::key).substr(0, prefix.size()) > prefix)
      entries.pop_back();
  }
  return ok_at(std::move(entries), options_.serializable ? 0 : revision_in(result.message));
}

Completion EtcdDirectoryClient::query(const Op& op, Deadline deadline) {
  const std::string prefix = etcd_key_of(op);
  const GrpcResult result =
      call_("/etcdserverpb.KV/Txn", etcd_query_request(prefix, op.value, options_.serializable),
            deadline);
  if (!result.ok()) return Completion::fail(error_of(result));
  return ok_at(etcd_query_result(prefix, result.message),
               options_.serializable ? 0 : revision_in(result.message));
}

Completion EtcdDirectoryClient::erase(const Op& op, Deadline deadline) {
  const GrpcResult result =
      call_("/etcdserverpb.KV/DeleteRange",
            op.f == "delete" ? key_request(etcd_key_of(op)) : bounded_request(op), deadline);
  if (!result.ok()) return failed_write(result);
  return ok_at(number_in(result.message, rpc::deleted), revision_in(result.message));
}

Completion EtcdDirectoryClient::transact(const Op& op, Deadline deadline) {
  const bool is_invalid = op.f == "transact-invalid";
  const std::string request = txn_message(op, op.value.find("if")->as_list(), is_invalid);
  const GrpcResult result = call_("/etcdserverpb.KV/Txn", request, deadline);
  if (is_invalid && is_answer(result, invalid_step(op).error)) return Completion::ok(false);
  if (is_invalid && result.ok()) return Completion::ok(true);
  if (!result.ok())
    return only_reads(op) ? Completion::fail(error_of(result)) : failed_write(result);
  const std::string_view txn = innermost_txn(result.message);
  Value::List gets;
  for (const std::string_view response : fields_in(txn, rpc::responses)) {
    for (const std::string_view found : fields_in(response, rpc::op_range)) {
      const std::vector<std::string_view> kvs = fields_in(found, rpc::kvs);
      if (kvs.empty()) gets.emplace_back();
      for (const std::string_view kv : kvs) gets.push_back(value_in(kv));
    }
  }
  return ok_at(Value::object({{"succeeded", number_in(txn, rpc::succeeded) != 0},
                              {"gets", std::move(gets)},
                              {"previous", previous_values(txn)}}),
               revision_in(result.message));
}

Completion EtcdDirectoryClient::transact_nested(const Op& op, Deadline deadline) {
  const std::string prefix = etcd_key_of(op);
  const GrpcResult result =
      call_("/etcdserverpb.KV/Txn", etcd_nested_request(prefix, op.value), deadline);
  if (is_answer(result, no_such_key)) return Completion::fail(result.error);
  if (is_answer(result, duplicate_key))
    return Completion::ok(Value::object({{"rejected", result.error}}));
  if (!result.ok()) return failed_write(result);
  return ok_at(etcd_nested_result(prefix, result.message), revision_in(result.message));
}

Completion EtcdDirectoryClient::check_api(const Op& op, Deadline deadline) {
  return check_etcd_api(op, call_, stream_, deadline);
}

Completion EtcdDirectoryClient::expiry(const Op& op, Deadline deadline) {
  return invoke_on_expiring_leases(op, call_, deadline);
}

Completion EtcdDirectoryClient::grant_lease(const Op& op, Deadline deadline) {
  std::string request;
  protozero::pbf_writer out(request);
  const Leftovers* leftovers = leftovers_of(cluster_);
  out.add_int64(rpc::grant_ttl, leftovers == nullptr
                                    ? lease_seconds
                                    : leftovers->longest_use() / std::chrono::seconds(1));
  out.add_int64(rpc::grant_id, lease_id(op, op.value));
  const GrpcResult result = call_("/etcdserverpb.Lease/LeaseGrant", request, deadline);
  if (is_answer(result, "etcdserver: lease already exists")) return Completion::fail(result.error);
  return result.ok() ? ok_at(op.value, revision_in(result.message)) : failed_write(result);
}

Completion EtcdDirectoryClient::write_leased(const Op& op, Deadline deadline) {
  const Value::List& items = op.value.as_list();
  std::string request = put_request(etcd_key_of(op) + items.at(0).as_text(), items.at(1));
  protozero::pbf_writer(request).add_int64(rpc::put_lease, lease_id(op, items.at(2)));
  const GrpcResult result = call_("/etcdserverpb.KV/Put", request, deadline);
  if (is_answer(result, no_such_lease)) return Completion::ok(false);
  return result.ok() ? ok_at(true, revision_in(result.message)) : failed_write(result);
}

Completion EtcdDirectoryClient::overwrite(const Op& op, Deadline deadline) {
  const Value::List& items = op.value.as_list();
  std::string request = put_request(etcd_key_of(op) + items.at(0).as_text(), items.at(1));
  protozero::pbf_writer(request).add_bool(rpc::put_keeps_lease, true);
  const GrpcResult result = call_("/etcdserverpb.KV/Put", request, deadline);
  if (is_answer(result, no_such_key)) return Completion::ok(false);
  return result.ok() ? ok_at(true, revision_in(result.message)) : failed_write(result);
}

Completion EtcdDirectoryClient::revoke_lease(const Op& op, Deadline deadline) {
  std::string request;
  protozero::pbf_writer(request).add_int64(rpc::revoke_id, lease_id(op, op.value));
  const GrpcResult result = call_("/etcdserverpb.Lease/LeaseRevoke", request, deadline);
  if (is_answer(result, no_such_lease)) return Completion::ok(false);
  return result.ok() ? ok_at(true, revision_in(result.message)) : failed_write(result);
}

Completion EtcdDirectoryClient::compact(const Op& op, Deadline deadline) {
  if (options_.avoided.compaction_at_delete && op.value.find("at-delete")->as_bool())
    return Completion::fail(std::string(left_out_known_bug));
  std::string request;
  const std::int64_t revision = op.value.find("revision")->as_int();
  protozero::pbf_writer out(request);
  out.add_int64(rpc::compact_revision, revision);
  out.add_bool(rpc::compact_waits, revision % 4 == 0);
  const GrpcResult result = call_("/etcdserverpb.KV/Compact", request, deadline);
  return result.ok() ? Completion::ok(op.value) : failed_change(result);
}

Completion EtcdDirectoryClient::watch_from(const Op& op, Deadline deadline) {
  const EtcdKnownBugs& avoided = options_.avoided;
  const auto log_begin = avoided.watch_across_snapshot ? log_size(cluster_, node_) : std::nullopt;
  const GrpcResult stream = stream_("/etcdserverpb.Watch/Watch", etcd_watch_requests(op, avoided),
                                    Clock::now() + left(deadline) * 9 / 10);
  return etcd_watch_result(op, stream,
                           [&] { return log_begin && logs_snapshot(cluster_, node_, *log_begin); });
}

}  // namespace clew
