#pragma once

#include <string>
#include <string_view>

#include "harness/op.h"

namespace clew {

// A `query` (docs/reference/client-protocol.md) as a TxnRequest whose two branches make the same
// two reads.
std::string etcd_query_request(const std::string& prefix, const Value& query, bool serializable);
// Its result. Throws protozero::exception if that is no TxnResponse with two ranges.
Value etcd_query_result(const std::string& prefix, std::string_view response);

// Likewise for a `transact-nested`.
std::string etcd_nested_request(const std::string& prefix, const Value& transaction);
Value etcd_nested_result(const std::string& prefix, std::string_view response);

// The keys of a RangeResponse: [[key after the prefix, value, modified, created, version], ...].
Value::List etcd_entries(const std::string& prefix, std::string_view range);

}  // namespace clew
