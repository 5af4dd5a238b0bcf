#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "harness/client.h"
#include "harness/net/grpc.h"

// What the gRPC operations share in reading etcd's responses.
namespace clew::etcd_protobuf {

// These throw protozero::exception where `message` is none, or not of that kind.
std::vector<std::string_view> fields_in(std::string_view message, std::uint32_t number);
std::string_view field_in(std::string_view message, std::uint32_t number);
std::int64_t number_in(std::string_view message, std::uint32_t number);
std::int64_t header_number(std::string_view response, std::uint32_t field);
std::int64_t revision_in(std::string_view answer);

Completion ok_at(Value value, std::int64_t revision);
Completion failed_change(const GrpcResult& result);

// INVALID_ARGUMENT, NOT_FOUND and OUT_OF_RANGE. Other codes depend on the node's condition.
bool is_rejection(const GrpcResult& result);

// A message whose only field is `inner`, or `number`.
std::string wrapped(std::uint32_t field, const std::string& inner);
std::string numbered(std::uint32_t field, std::int64_t number);

// The id of the lease that has this name below the prefix of `op`.
std::int64_t lease_id(const Op& op, const Value& lease);

}  // namespace clew::etcd_protobuf
