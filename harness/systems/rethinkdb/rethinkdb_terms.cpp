#include "harness/systems/rethinkdb/rethinkdb_terms.h"

#include <utility>

namespace clew::reql {
namespace {

// From src/rdb_protocol/ql2.proto.
enum Term : std::int64_t {
  make_array = 2,
  var = 10,
  raise_error = 12,
  db = 14,
  table = 15,
  get = 16,
  eq = 17,
  add = 24,
  append_element = 29,
  merge = 35,
  nth = 45,
  update = 53,
  delete_ = 54,
  replace = 55,
  insert = 56,
  db_create = 57,
  table_create = 60,
  branch = 65,
  func = 69,
  or_default = 92,
  bracket = 170,
  config = 174,
  status = 175,
  wait = 177,
};

Value term(Term number, Value::List arguments, Value::Object options = {}) {
  Value::List parts{Value(std::int64_t{number}), Value(std::move(arguments))};
  if (!options.empty()) parts.push_back(Value::object(std::move(options)));
  return parts;
}

Value::List list(Value a) { return Value::List(1, std::move(a)); }

Value database() { return term(db, list("clew")); }
Value registers(Value::Object options = {}) {
  return term(table, {database(), Value("registers")}, std::move(options));
}
Value document(const std::string& key) { return term(get, {registers(), Value(key)}); }
Value document_of(const std::string& key, const Value& text) {
  return Value::object({{"id", key}, {"v", text}});
}
Value system_table(const char* name) {
  return term(table, {term(db, list("rethinkdb")), Value(name)});
}

// Else the leader of the table's configuration is asked before each write whether there is a hook,
// and a write at a primary that was cut off is never tried.
Value::Object without_hook(Value::Object more = {}) {
  more.emplace_back("ignore_write_hook", true);
  return more;
}

Value function_of_row(Value body) {
  return term(func, {term(make_array, list(1)), std::move(body)});
}
Value field_of_row(const char* name) { return term(bracket, {term(var, list(1)), Value(name)}); }

// The function is deterministic, which makes the replace atomic.
Value accumulate(const std::string& key, Value initial, Term operation, std::int64_t operand) {
  const Value held = term(or_default, {field_of_row("v"), std::move(initial)});
  const Value next = document_of(key, term(operation, {held, Value(operand)}));
  return term(replace, {document(key), function_of_row(next)}, without_hook());
}

}  // namespace

Value read(const std::string& key, const std::string& read_mode) {
  return term(get, {registers({{"read_mode", read_mode}}), Value(key)});
}

Value write(const std::string& key, const std::string& text) {
  return term(insert, {registers(), document_of(key, text)},
              without_hook({{"conflict", "replace"}}));
}

Value erase(const std::string& key) { return term(delete_, list(document(key)), without_hook()); }

// What is there must be compared by an update, which leaves alone what is not: a document that is
// missing has no field to compare.
Value compare_and_set(const std::string& key, const Value& held, const Value& text) {
  const Value row = term(var, list(1));
  const Value holds =
      held.is_nil() ? term(eq, {row, Value()}) : term(eq, {field_of_row("v"), held});
  const bool stays = !held.is_nil() && !text.is_nil();
  const Value next = stays           ? Value::object({{"v", text}})
                     : text.is_nil() ? Value()
                                     : document_of(key, text);
  const Value refuse = term(raise_error, list(Value(std::string(refusal))));
  const Value choice = term(branch, {holds, next, refuse});
  const Value change = function_of_row(choice);
  return term(stays ? update : replace, {document(key), change}, without_hook());
}

Value increment(const std::string& key, std::int64_t by) { return accumulate(key, 0, add, by); }

Value append(const std::string& key, std::int64_t element) {
  return accumulate(key, term(make_array, {}), append_element, element);
}

Value make_database() { return term(db_create, list("clew")); }

Value make_table(std::int64_t replicas) {
  return term(table_create, {database(), Value("registers")}, {{"replicas", replicas}});
}

Value configure_table(const std::string& write_acks, const std::string& durability) {
  return term(update, {term(config, list(registers())),
                       Value::object({{"write_acks", write_acks}, {"durability", durability}})});
}

Value set_primary(const std::string& server) {
  const Value shard = term(merge, {term(nth, {field_of_row("shards"), Value(0)}),
                                   Value::object({{"primary_replica", server}})});
  return term(update,
              {term(config, list(registers())),
               function_of_row(Value::object({{"shards", term(make_array, list(shard))}}))});
}

Value await_replicas(double seconds) {
  return term(wait, list(registers()), {{"wait_for", "all_replicas_ready"}, {"timeout", seconds}});
}

Value table_status() { return term(status, list(registers())); }

Value servers() { return system_table("server_status"); }

Value set_heartbeat(double seconds) {
  return term(update, {term(get, {system_table("cluster_config"), Value("heartbeat")}),
                       Value::object({{"heartbeat_timeout_secs", seconds}})});
}

}  // namespace clew::reql
