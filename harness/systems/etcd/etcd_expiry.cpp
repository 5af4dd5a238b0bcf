#include "harness/systems/etcd/etcd_expiry.h"

#include <protozero/pbf_writer.hpp>

#include "harness/systems/etcd/etcd_protobuf.h"
#include "harness/systems/etcd/etcd_query.h"
#include "harness/systems/stored_value.h"

namespace clew {
namespace {

using namespace etcd_protobuf;

// Field numbers, from etcd's rpc.proto.
namespace lease_field {
constexpr std::uint32_t header = 1, term = 4, key = 1, range_end = 2, put_value = 2, put_lease = 3;
constexpr std::uint32_t wanted_time = 1, grant_id = 2, renew_id = 1, granted_time = 3;
}  // namespace lease_field

Completion list_leases(const Op& op, const EtcdDirectoryClient::Call& call, Deadline deadline) {
  const std::string prefix = etcd_key_of(op);
  std::string request;
  protozero::pbf_writer out(request);
  out.add_bytes(lease_field::key, prefix);
  out.add_bytes(lease_field::range_end, prefix + '~');
  const GrpcResult result = call("/etcdserverpb.KV/Range", request, deadline);
  if (!result.ok()) return Completion::fail(result.error);
  Value::List held;
  for (const Value& entry : etcd_entries(prefix, result.message))
    held.push_back(entry.as_list().at(1));
  const std::int64_t term =
      number_in(field_in(result.message, lease_field::header), lease_field::term);
  return ok_at(Value::object({{"held", std::move(held)}, {"term", term}}),
               revision_in(result.message));
}

Completion hold_lease(const Op& op, const EtcdDirectoryClient::Call& call, Deadline deadline) {
  Completion before = list_leases(op, call, deadline);  // The grant's own term may be a later one.
  if (before.kind != Kind::ok) return before;
  const Value& number = op.value.as_list().at(0);
  std::string grant, put;
  protozero::pbf_writer(grant).add_int64(lease_field::wanted_time,
                                         op.value.as_list().at(1).as_int());
  protozero::pbf_writer(grant).add_int64(lease_field::grant_id, lease_id(op, number));
  const GrpcResult granted = call("/etcdserverpb.Lease/LeaseGrant", grant, deadline);
  if (!granted.ok()) return Completion::fail("no lease: " + granted.error);
  protozero::pbf_writer out(put);
  out.add_bytes(lease_field::key, etcd_key_of(op) + to_json(number));
  out.add_bytes(lease_field::put_value, stored_bytes(number));
  out.add_int64(lease_field::put_lease, lease_id(op, number));
  const GrpcResult result = call("/etcdserverpb.KV/Put", put, deadline);
  if (!result.ok()) return failed_change(result);
  return ok_at(Value::object({{"seconds", number_in(granted.message, lease_field::granted_time)},
                              {"term", *before.value.find("term")}}),
               revision_in(result.message));
}

// A stream of one request and one response.
Completion renew_lease(const Op& op, const EtcdDirectoryClient::Call& call, Deadline deadline) {
  std::string request;
  protozero::pbf_writer(request).add_int64(lease_field::renew_id, lease_id(op, op.value));
  const GrpcResult result = call("/etcdserverpb.Lease/LeaseKeepAlive", request, deadline);
  if (!result.ok()) return failed_change(result);
  const std::int64_t seconds = number_in(result.message, lease_field::granted_time);
  return seconds > 0 ? Completion::ok(Value::object({{"seconds", seconds}}))
                     : Completion::fail("the lease has expired");
}

}  // namespace

Completion invoke_on_expiring_leases(const Op& op, const EtcdDirectoryClient::Call& call,
                                     Deadline deadline) {
  if (op.f == "hold-lease") return hold_lease(op, call, deadline);
  return op.f == "renew-lease" ? renew_lease(op, call, deadline) : list_leases(op, call, deadline);
}

}  // namespace clew
