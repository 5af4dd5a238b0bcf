#include "harness/systems/etcd/etcd_query.h"

#include <map>
#include <protozero/exception.hpp>
#include <protozero/pbf_writer.hpp>

#include "harness/systems/etcd/etcd_protobuf.h"
#include "harness/systems/stored_value.h"

namespace clew {
namespace {

// Field numbers, from etcd's rpc.proto and kv.proto.
namespace query_field {
constexpr std::uint32_t key = 1, range_end = 2, limit = 3, sort_order = 5, sort_target = 6;
constexpr std::uint32_t serializable = 7, keys_only = 8, count_only = 9;
constexpr std::uint32_t min_modified = 10, min_created = 12;  // The maximum follows each.
constexpr std::uint32_t kvs = 2, more = 3, count = 4;
constexpr std::uint32_t created = 2, modified = 3, version = 4, value = 5;
constexpr std::uint32_t compare = 1, success = 2, failure = 3, succeeded = 2, responses = 3;
constexpr std::uint32_t op_range = 1;
constexpr std::uint32_t result = 1, target = 2, compared_key = 3, first_operand = 4;
constexpr std::uint32_t compared_end = 64;
}  // namespace query_field

const std::string& text_at(const Value& object, const char* name) {
  return object.find(name)->as_text();
}

// As Compare.CompareTarget numbers them. RangeRequest.SortTarget has the key before them.
std::int32_t target_number(const std::string& field) {
  static const std::map<std::string, std::int32_t> numbers{
      {"key", -1}, {"version", 0}, {"created", 1}, {"modified", 2}};
  return numbers.at(field);
}

std::string query_condition(const std::string& prefix, const Value& condition) {
  static const std::map<std::string, std::int32_t> results{{"=", 0}, {">", 1}, {"<", 2}, {"!=", 3}};
  const Value::List& test = condition.find("each")->as_list();
  const std::int32_t target = target_number(test.at(0).as_text());
  const std::string &from = text_at(condition, "from"), &to = text_at(condition, "to");
  std::string message;
  protozero::pbf_writer out(message);
  out.add_enum(query_field::result, results.at(test.at(1).as_text()));
  out.add_enum(query_field::target, target);
  out.add_bytes(query_field::compared_key, prefix + from);
  out.add_int64(query_field::first_operand + static_cast<std::uint32_t>(target),
                test.at(2).as_int());
  if (to[0] != from[0] + 1) out.add_bytes(query_field::compared_end, prefix + to);
  return message;
}

std::string range_between(const std::string& from, const std::string& to, bool serializable) {
  std::string message;
  protozero::pbf_writer out(message);
  out.add_bytes(query_field::key, from);
  out.add_bytes(query_field::range_end, to);
  out.add_bool(query_field::serializable, serializable);
  return message;
}

void add_query_options(std::string& range, const Value& query) {
  protozero::pbf_writer out(range);
  out.add_int64(query_field::limit, query.find("limit")->as_int());
  const std::int32_t target = target_number(text_at(query, "sort")) + 1;
  const bool descending = query.find("descending")->as_bool();
  // Keys come in order by themselves, and etcd then applies the limit in its index.
  if (descending || target != 0) out.add_enum(query_field::sort_order, descending ? 2 : 1);
  out.add_enum(query_field::sort_target, target);
  out.add_bool(query_field::keys_only, text_at(query, "returns") == "keys");
  out.add_bool(query_field::count_only, text_at(query, "returns") == "count");
  for (const Value& filter : query.find("where")->as_list()) {
    const Value::List& test = filter.as_list();
    const std::uint32_t least =
        test.at(0) == Value("modified") ? query_field::min_modified : query_field::min_created;
    const bool is_minimum = test.at(1) == Value(">");
    const std::int64_t bound = test.at(2).as_int() + (is_minimum ? 1 : -1);
    out.add_int64(is_minimum ? least : least + 1, bound == 0 ? -1 : bound);  // 0 means no filter.
  }
}

}  // namespace

std::string etcd_query_request(const std::string& prefix, const Value& query, bool serializable) {
  std::string end = prefix;
  ++end.back();
  std::string selection =
      range_between(prefix + text_at(query, "from"), prefix + text_at(query, "to"), serializable);
  add_query_options(selection, query);
  std::string request;
  protozero::pbf_writer out(request);
  out.add_message(query_field::compare, query_condition(prefix, *query.find("if")));
  for (const std::uint32_t branch : {query_field::success, query_field::failure})
    for (const std::string& range : {selection, range_between(prefix, end, serializable)})
      protozero::pbf_writer(out, branch).add_message(query_field::op_range, range);
  return request;
}

Value etcd_query_result(const std::string& prefix, const Value& query, std::string_view response) {
  using namespace etcd_protobuf;
  const std::vector<std::string_view> ranges = fields_in(response, query_field::responses);
  if (ranges.size() != 2) throw protozero::exception();
  const std::string_view selection = field_in(ranges[0], query_field::op_range);
  return Value::object(
      {{"all", etcd_entries(prefix, field_in(ranges[1], query_field::op_range))},
       {"succeeded", number_in(response, query_field::succeeded) != 0},
       {"found", etcd_entries(prefix, selection, text_at(query, "returns") != "keys")},
       {"count", number_in(selection, query_field::count)},
       {"more", number_in(selection, query_field::more) != 0}});
}

Value::List etcd_entries(const std::string& prefix, std::string_view range, bool has_values) {
  using namespace etcd_protobuf;
  Value::List entries;
  for (const std::string_view kv : fields_in(range, query_field::kvs)) {
    std::string_view key = field_in(kv, query_field::key);
    if (key.starts_with(prefix)) key.remove_prefix(prefix.size());
    const std::string bytes(field_in(kv, query_field::value));
    entries.emplace_back(Value::List{
        std::string(key), has_values || !bytes.empty() ? observed_value(bytes) : Value(),
        number_in(kv, query_field::modified), number_in(kv, query_field::created),
        number_in(kv, query_field::version)});
  }
  return entries;
}

}  // namespace clew
