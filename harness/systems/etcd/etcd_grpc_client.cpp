#include "harness/systems/etcd/etcd_grpc_client.h"

#include <algorithm>
#include <protozero/exception.hpp>
#include <protozero/pbf_writer.hpp>
#include <utility>
#include <vector>

#include "harness/systems/access.h"
#include "harness/systems/etcd/etcd_directory_client.h"
#include "harness/systems/etcd/etcd_protobuf.h"
#include "harness/systems/etcd/etcd_query.h"
#include "harness/systems/stored_value.h"

namespace clew {
namespace {

using namespace etcd_protobuf;

// Numbers of fields, from etcd's rpc.proto and kv.proto.
namespace field {
constexpr std::uint32_t key = 1;  // Of a range, a put, a delete, and a key with its value.
constexpr std::uint32_t put_value = 2, range_end = 2, range_serializable = 7;
constexpr std::uint32_t txn_compare = 1, txn_success = 2, op_range = 1, op_put = 2, op_delete = 3;
constexpr std::uint32_t compare_target = 2, compare_key = 3, compare_created = 5, compare_value = 7;
constexpr std::uint32_t range_kvs = 2, kv_value = 5, txn_succeeded = 2, txn_responses = 3;
constexpr std::uint32_t status_leader = 4, status_term = 6;
constexpr std::uint32_t auth_name = 1, auth_password = 2, auth_token = 2;
}  // namespace field
constexpr std::int32_t target_create = 1, target_value = 3;

// Of a `read` or a `range`.
std::string read_message(const Op& op, bool serializable) {
  std::string message, key = etcd_key_of(op);
  protozero::pbf_writer out(message);
  out.add_bytes(field::key, key);
  ++key.back();
  if (op.f == "range") out.add_bytes(field::range_end, key);
  out.add_bool(field::range_serializable, serializable);
  return message;
}

Completion read_result(const Op& op, std::string_view range, std::int64_t revision) {
  if (op.f == "range") return ok_at(etcd_entries(etcd_key_of(op), range), revision);
  const std::vector<std::string_view> kvs = fields_in(range, field::range_kvs);
  if (kvs.size() > 1 || (!kvs.empty() && field_in(kvs[0], field::key) != etcd_key_of(op)))
    return Completion::fail("cannot be parsed: other keys than were requested");
  return ok_at(
      kvs.empty() ? Value() : observed_value(std::string(field_in(kvs[0], field::kv_value))),
      revision);
}

// A put, or for nil a delete.
std::string hold_message(const Op& op, const Value& value) {
  std::string message;
  protozero::pbf_writer out(message);
  out.add_bytes(field::key, etcd_key_of(op));
  if (!value.is_nil()) out.add_bytes(field::put_value, stored_bytes(value));
  return message;
}

std::string compare_message(const Op& op, const Value& value) {
  std::string message;
  protozero::pbf_writer out(message);
  out.add_enum(field::compare_target, value.is_nil() ? target_create : target_value);
  out.add_bytes(field::compare_key, etcd_key_of(op));
  if (value.is_nil())
    out.add_int64(field::compare_created, 0);
  else
    out.add_bytes(field::compare_value, stored_bytes(value));
  return message;
}

auto unary(std::string_view method, std::string_view request, Deadline deadline) {
  return [=](GrpcConnection& connection, const std::string& token) {
    return connection.call(method, request, deadline, token);
  };
}

}  // namespace

Completion EtcdGrpcClient::invoke(const Op& op, Deadline deadline) try {
  if (op.f == "read") return read(op, read_deadline(deadline, options_.read_timeout));
  if (op.f == "write" && !options_.guarded_writes) return write(op, deadline);
  if (op.f == "cas") return cas(op, deadline);
  if (std::ranges::count(EtcdDirectoryClient::verbs(), op.f) == 0)
    return gateway_.invoke(op, deadline);
  if (EtcdDirectoryClient::only_reads(op))
    deadline = read_deadline(deadline, options_.read_timeout);
  return EtcdDirectoryClient(cluster_, node_, options_,
                             std::bind_front(&EtcdGrpcClient::call, this),
                             std::bind_front(&EtcdGrpcClient::stream, this))
      .invoke(op, deadline);
} catch (const protozero::exception&) {
  const std::string why = "cannot be parsed: not an etcd response";
  return op.f == "read" ? Completion::fail(why) : Completion::info(why);
}

std::optional<EtcdGrpcClient::Status> EtcdGrpcClient::status(Deadline deadline) try {
  const GrpcResult result = call("/etcdserverpb.Maintenance/Status", "", deadline);
  if (!result.ok()) return std::nullopt;
  return Status{
      .leader = static_cast<std::uint64_t>(number_in(result.message, field::status_leader)),
      .term = number_in(result.message, field::status_term)};
} catch (const protozero::exception&) { return std::nullopt; }

Completion EtcdGrpcClient::read(const Op& op, Deadline deadline) {
  const GrpcResult result =
      call("/etcdserverpb.KV/Range", read_message(op, options_.serializable), deadline);
  if (!result.ok()) return Completion::fail(result.error);
  const std::int64_t revision = revision_in(result.message);
  return read_result(op, result.message, options_.serializable ? 0 : revision);
}

std::vector<Completion> EtcdGrpcClient::read_batch(const std::vector<Op>& reads,
                                                   Deadline deadline) {
  std::string request;
  for (const Op& op : reads)
    request += wrapped(field::txn_success,
                       wrapped(field::op_range, read_message(op, options_.serializable)));
  const GrpcResult result = call("/etcdserverpb.KV/Txn", request, deadline);
  if (!result.ok()) return {Completion::fail(result.error)};
  const std::int64_t revision = revision_in(result.message);
  std::vector<Completion> all;
  for (const std::string_view response : fields_in(result.message, field::txn_responses))
    for (const std::string_view range : fields_in(response, field::op_range))
      all.push_back(read_result(reads.at(all.size()), range, options_.serializable ? 0 : revision));
  return all;
}

// What leaves nothing behind may have changed nothing, and has no revision then.
Completion EtcdGrpcClient::write(const Op& op, Deadline deadline) {
  const bool erases = op.value.is_nil();
  const GrpcResult result = call(erases ? "/etcdserverpb.KV/DeleteRange" : "/etcdserverpb.KV/Put",
                                 hold_message(op, op.value), deadline);
  if (!result.ok()) return failed_change(result);
  const std::int64_t revision = revision_in(result.message);
  return ok_at(op.value, erases ? 0 : revision);
}

Completion EtcdGrpcClient::cas(const Op& op, Deadline deadline) {
  const Value& next = op.value.as_list().at(1);
  std::string request;
  protozero::pbf_writer out(request);
  out.add_message(field::txn_compare, compare_message(op, op.value.as_list().at(0)));
  protozero::pbf_writer(out, field::txn_success)
      .add_message(next.is_nil() ? field::op_delete : field::op_put, hold_message(op, next));
  const GrpcResult result = call("/etcdserverpb.KV/Txn", request, deadline);
  if (!result.ok()) return failed_change(result);
  const std::int64_t revision = revision_in(result.message);
  if (number_in(result.message, field::txn_succeeded) == 0)
    return Completion::fail(std::string(compare_failed));
  return ok_at(op.value, next.is_nil() ? 0 : revision);
}

GrpcResult EtcdGrpcClient::call(std::string_view method, const std::string& request,
                                Deadline deadline) {
  return authorized(unary(method, request, deadline), deadline);
}

GrpcResult EtcdGrpcClient::stream(std::string_view method, const GrpcRequests& requests,
                                  Deadline deadline) {
  return authorized(
      [&](GrpcConnection& connection, const std::string& token) {
        return connection.stream(method, requests, deadline, token);
      },
      deadline);
}

GrpcResult EtcdGrpcClient::authorized(const Send& send, Deadline deadline) {
  const auto login = [&](const Credentials& user, std::string& why) {
    std::string question;
    protozero::pbf_writer out(question);
    out.add_string(field::auth_name, user.user);
    out.add_string(field::auth_password, user.password);
    const GrpcResult result =
        call_with("", unary("/etcdserverpb.Auth/Authenticate", question, deadline), deadline);
    why = result.error;
    return result.ok() ? std::string(field_in(result.message, field::auth_token)) : "";
  };
  GrpcResult result{.fate = HttpResult::Fate::not_sent};
  const auto token = auth_.token(login, deadline, result.error);
  if (!token) return result;
  result = call_with(*token, send, deadline);
  auth_.note_error(*token, result.error);
  return result;
}

// A connection that turns out to be closed before a byte was sent is replaced once.
GrpcResult EtcdGrpcClient::call_with(const std::string& token, const Send& send,
                                     Deadline deadline) {
  GrpcResult result{.fate = HttpResult::Fate::not_sent};
  if (connection_) result = send(*connection_, token);
  if (result.fate != HttpResult::Fate::not_sent) return result;
  Wire wire = dial_client(cluster_, node_, etcd_client_port, "h2", deadline, result.error);
  if (!wire) return result;
  connection_.emplace(std::move(wire), authority_of(cluster_, node_, etcd_client_port));
  return send(*connection_, token);
}

}  // namespace clew
