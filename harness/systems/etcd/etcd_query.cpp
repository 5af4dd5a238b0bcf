#include "harness/systems/etcd/etcd_query.h"

#include <map>
#include <protozero/exception.hpp>
#include <protozero/pbf_writer.hpp>
#include <span>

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
constexpr std::uint32_t op_range = 1, op_put = 2, op_delete = 3, op_txn = 4;
constexpr std::uint32_t put_value = 2, put_wants_previous = 4, put_keeps_value = 5,
                        put_previous = 2;
constexpr std::uint32_t delete_wants_previous = 3, deleted = 2, delete_previous = 3;
constexpr std::uint32_t result = 1, target = 2, compared_key = 3, first_operand = 4;
constexpr std::uint32_t compared_end = 64;
}  // namespace query_field

const std::string& text_at(const Value& object, const char* name) {
  return object.find(name)->as_text();
}

// As Compare.CompareTarget numbers them. RangeRequest.SortTarget has the key before them.
std::int32_t target_number(const std::string& field) {
  static const std::map<std::string, std::int32_t> numbers{
      {"key", -1}, {"version", 0}, {"created", 1}, {"modified", 2}, {"value", 3}};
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
  const std::uint32_t operand = query_field::first_operand + static_cast<std::uint32_t>(target);
  if (test.at(0) == Value("value"))
    out.add_bytes(operand, stored_bytes(test.at(2)));
  else
    out.add_int64(operand, test.at(2).as_int());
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
  // Another target implies the ascending order, but etcd would then apply a limit before sorting.
  if (descending || (target != 0 && query.find("limit")->as_int() > 0))
    out.add_enum(query_field::sort_order, descending ? 2 : 1);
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

std::string nested_request(const std::string& prefix, const Value& transaction,
                           const std::string& first_and_last);

std::string nested_step(const std::string& prefix, const Value& step) {
  const std::string& does = text_at(step, "do");
  if (does == "transact")
    return etcd_protobuf::wrapped(query_field::op_txn, nested_request(prefix, step, ""));
  std::string request;
  protozero::pbf_writer out(request);
  if (does == "put") {
    const Value* value = step.find("value");
    out.add_bytes(query_field::key, prefix + text_at(step, "key"));
    if (value != nullptr) out.add_bytes(query_field::put_value, stored_bytes(*value));
    out.add_bool(query_field::put_wants_previous, true);
    out.add_bool(query_field::put_keeps_value, value == nullptr);
    return etcd_protobuf::wrapped(query_field::op_put, request);
  }
  const std::string &from = text_at(step, "from"), &to = text_at(step, "to");
  out.add_bytes(query_field::key, prefix + from);
  if (to[0] != from[0] + 1) out.add_bytes(query_field::range_end, prefix + to);
  if (does == "get") {
    add_query_options(request, step);
    return etcd_protobuf::wrapped(query_field::op_range, request);
  }
  out.add_bool(query_field::delete_wants_previous, true);
  return etcd_protobuf::wrapped(query_field::op_delete, request);
}

std::string nested_request(const std::string& prefix, const Value& transaction,
                           const std::string& first_and_last) {
  std::string request;
  protozero::pbf_writer out(request);
  for (const Value& condition : transaction.find("if")->as_list())
    out.add_message(query_field::compare, query_condition(prefix, condition));
  for (const auto& [branch, name] :
       {std::pair(query_field::success, "then"), std::pair(query_field::failure, "else")}) {
    if (!first_and_last.empty()) out.add_message(branch, first_and_last);
    for (const Value& step : transaction.find(name)->as_list())
      out.add_message(branch, nested_step(prefix, step));
    if (!first_and_last.empty()) out.add_message(branch, first_and_last);
  }
  return request;
}

// Without `has_values`, a value that was left out is null.
Value::List entries_in(const std::string& prefix, std::string_view message, std::uint32_t field,
                       bool has_values) {
  using namespace etcd_protobuf;
  Value::List entries;
  for (const std::string_view kv : fields_in(message, field)) {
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

Value::Object read_result(const std::string& prefix, std::string_view range) {
  using namespace etcd_protobuf;
  return {{"found", entries_in(prefix, range, query_field::kvs, false)},
          {"count", number_in(range, query_field::count)},
          {"more", number_in(range, query_field::more) != 0}};
}

Value::Object nested_result(const std::string& prefix, std::string_view transaction,
                            std::span<const std::string_view> steps) {
  using namespace etcd_protobuf;
  Value::List results;
  const auto add = [&](const char* does, Value::Object result) {
    result.emplace(result.begin(), "do", does);
    results.push_back(Value::object(std::move(result)));
  };
  for (const std::string_view step : steps) {
    for (const std::string_view range : fields_in(step, query_field::op_range))
      add("get", read_result(prefix, range));
    for (const std::string_view put : fields_in(step, query_field::op_put))
      add("put", {{"previous", entries_in(prefix, put, query_field::put_previous, true)}});
    for (const std::string_view gone : fields_in(step, query_field::op_delete))
      add("delete", {{"previous", entries_in(prefix, gone, query_field::delete_previous, true)},
                     {"count", number_in(gone, query_field::deleted)}});
    for (const std::string_view inner : fields_in(step, query_field::op_txn))
      add("transact", nested_result(prefix, inner, fields_in(inner, query_field::responses)));
  }
  return {{"succeeded", number_in(transaction, query_field::succeeded) != 0},
          {"steps", std::move(results)}};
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

Value etcd_query_result(const std::string& prefix, std::string_view response) {
  using namespace etcd_protobuf;
  const std::vector<std::string_view> ranges = fields_in(response, query_field::responses);
  if (ranges.size() != 2) throw protozero::exception();
  Value::Object result = read_result(prefix, field_in(ranges[0], query_field::op_range));
  result.emplace_back("all", etcd_entries(prefix, field_in(ranges[1], query_field::op_range)));
  result.emplace_back("succeeded", number_in(response, query_field::succeeded) != 0);
  return Value::object(std::move(result));
}

std::string etcd_nested_request(const std::string& prefix, const Value& transaction) {
  std::string end = prefix;
  ++end.back();
  return nested_request(
      prefix, transaction,
      etcd_protobuf::wrapped(query_field::op_range, range_between(prefix, end, false)));
}

Value etcd_nested_result(const std::string& prefix, std::string_view response) {
  using namespace etcd_protobuf;
  const std::vector<std::string_view> steps = fields_in(response, query_field::responses);
  if (steps.size() < 2) throw protozero::exception();
  Value::Object result =
      nested_result(prefix, response, std::span(steps).subspan(1, steps.size() - 2));
  result.emplace_back("before",
                      etcd_entries(prefix, field_in(steps.front(), query_field::op_range)));
  result.emplace_back("after", etcd_entries(prefix, field_in(steps.back(), query_field::op_range)));
  return Value::object(std::move(result));
}

Value::List etcd_entries(const std::string& prefix, std::string_view range) {
  return entries_in(prefix, range, query_field::kvs, true);
}

}  // namespace clew
