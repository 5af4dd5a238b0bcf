#pragma once

#include <cstdint>

// Field numbers, from etcd's rpc.proto and kv.proto.
namespace clew::api_field {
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
inline constexpr std::uint32_t notify = 4, event_type = 1, kv_version = 4;
}  // namespace clew::api_field
