#include "harness/systems/etcd/etcd_protobuf.h"

#include <protozero/pbf_reader.hpp>
#include <protozero/pbf_writer.hpp>
#include <utility>

#include "harness/records/revision.h"
#include "harness/systems/etcd/etcd_errors.h"

namespace clew::etcd_protobuf {

constexpr std::uint32_t header_field = 1, header_revision = 3;

std::vector<std::string_view> fields_in(std::string_view message, std::uint32_t number) {
  std::vector<std::string_view> all;
  for (protozero::pbf_reader in(message.data(), message.size()); in.next(number);) {
    if (!in.has_wire_type(protozero::pbf_wire_type::length_delimited)) throw protozero::exception();
    const protozero::data_view bytes = in.get_view();
    all.emplace_back(bytes.data(), bytes.size());
  }
  return all;
}

std::string_view field_in(std::string_view message, std::uint32_t number) {
  const std::vector<std::string_view> all = fields_in(message, number);
  return all.empty() ? "" : all.back();
}

std::int64_t number_in(std::string_view message, std::uint32_t number) {
  protozero::pbf_reader in(message.data(), message.size());
  if (!in.next(number)) return 0;
  if (!in.has_wire_type(protozero::pbf_wire_type::varint)) throw protozero::exception();
  return in.get_int64();
}

// An answer of etcd carries its header; anything else did not come from it.
std::int64_t revision_in(std::string_view answer) {
  const std::string_view header = field_in(answer, header_field);
  if (header.empty()) throw protozero::exception();
  return recorded_revision(number_in(header, header_revision));
}

std::string wrapped(std::uint32_t field, const std::string& inner) {
  std::string message;
  protozero::pbf_writer(message).add_message(field, inner);
  return message;
}

std::string numbered(std::uint32_t field, std::int64_t number) {
  std::string message;
  protozero::pbf_writer(message).add_int64(field, number);
  return message;
}

std::int64_t header_number(std::string_view response, std::uint32_t field) {
  return number_in(field_in(response, header_field), field);
}

std::int64_t lease_id(const Op& op, const Value& lease) {
  return static_cast<std::int64_t>(std::hash<std::string>()(op.key + to_json(lease)) >> 2) + 1;
}

Completion ok_at(Value value, std::int64_t revision) {
  Completion done = Completion::ok(std::move(value));
  done.revision = revision;
  return done;
}

bool is_rejection(const GrpcResult& result) {
  return result.fate == HttpResult::Fate::answered &&
         (result.code == 3 || result.code == 5 || result.code == 11);
}

Completion failed_change(const GrpcResult& result) {
  const bool definite = result.fate == HttpResult::Fate::not_sent ||
                        etcd_definitely_refused(result.code, result.error);
  return definite ? Completion::fail(result.error) : Completion::info(result.error);
}

}  // namespace clew::etcd_protobuf
