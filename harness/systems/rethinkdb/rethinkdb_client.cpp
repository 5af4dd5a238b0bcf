#include "harness/systems/rethinkdb/rethinkdb_client.h"

#include <algorithm>
#include <utility>

#include "harness/net/protocol_error.h"
#include "harness/net/scram.h"
#include "harness/systems/rethinkdb/rethinkdb_errors.h"
#include "harness/systems/rethinkdb/rethinkdb_terms.h"
#include "harness/systems/stored_value.h"

namespace clew {
namespace {

Value kept(const Value& value) { return value.is_nil() ? Value() : Value(stored_bytes(value)); }

}  // namespace

Completion rethinkdb_read(const ReqlResult& result, const std::string& key) {
  if (!result.is_good()) return Completion::fail(result.error);
  const Value& found = result.atom_value();
  if (result.type == ReqlResult::atom && found.is_nil()) return Completion::ok(Value());
  const Value *id = found.find("id"), *value = found.find("v");
  if (id == nullptr || *id != Value(key) || value == nullptr)
    return Completion::fail(not_understood_error + to_json(found).substr(0, 200));
  return Completion::ok(value->is_text() ? observed_value(value->as_text()) : *value);
}

// The answer counts documents: a refusal is a success there.
Completion rethinkdb_written(const ReqlResult& result, const Op& op) {
  if (!result.is_good())
    return result.fate == ReqlResult::Fate::not_sent || rethinkdb_definitely_refused(result)
               ? Completion::fail(result.error)
               : Completion::info(result.error);
  const Value& counts = result.atom_value();
  const Value* errors = counts.find("errors");
  if (errors == nullptr || !errors->is_int())
    return Completion::info(not_understood_error + to_json(counts).substr(0, 200));
  const Value *skipped = counts.find("skipped"), *why = counts.find("first_error");
  const bool was_missing = op.f == "cas" && skipped != nullptr && *skipped == Value(1);
  if (was_missing || (why != nullptr && *why == Value(std::string(reql::refusal))))
    return Completion::fail(std::string(compare_failed));
  const Value* deleted = op.f == "delete" ? counts.find("deleted") : nullptr;
  if (errors->as_int() == 0) return Completion::ok(deleted != nullptr ? *deleted : op.value);
  return Completion::info("not done: " + to_json(counts).substr(0, 200));
}

ReqlResult RethinkDbNode::ask(const Value& term, Deadline deadline) {
  ReqlResult result;
  if (connection_ && connection_->open()) result = connection_->ask(term, deadline);
  if (result.fate != ReqlResult::Fate::not_sent) return result;
  Fd socket = cluster_.dial(node_, rethinkdb_port, deadline, result.error);
  if (!socket) return result;
  connection_.emplace(std::move(socket));
  result.error = connection_->greet(deadline, Scram::new_nonce());
  return result.error.empty() ? connection_->ask(term, deadline) : result;
}

const VerbTable<RethinkDbClient>& RethinkDbClient::spoken() {
  static const VerbTable<RethinkDbClient> table(
      "RethinkDB's client", {{"read", &RethinkDbClient::read},
                             {"write", &RethinkDbClient::write},
                             {"cas", &RethinkDbClient::cas},
                             {"delete", &RethinkDbClient::write},  // Its value is nil.
                             {"increment", &RethinkDbClient::accumulate},
                             {"append", &RethinkDbClient::accumulate}});
  return table;
}

Completion RethinkDbClient::read(const Op& op, Deadline deadline) {
  const ReqlResult result = server_.ask(reql::read(op.key, options_.read_mode),
                                        read_deadline(deadline, options_.read_timeout));
  return rethinkdb_read(result, op.key);
}

Completion RethinkDbClient::write(const Op& op, Deadline deadline) {
  const Value query =
      op.value.is_nil() ? reql::erase(op.key) : reql::write(op.key, stored_bytes(op.value));
  return rethinkdb_written(server_.ask(query, deadline), op);
}

Completion RethinkDbClient::cas(const Op& op, Deadline deadline) {
  const Value held = kept(op.value.as_list().at(0)), next = kept(op.value.as_list().at(1));
  if (held.is_nil() && next.is_nil()) return Completion::fail("not sent: nil to nil");
  return rethinkdb_written(server_.ask(reql::compare_and_set(op.key, held, next), deadline), op);
}

Completion RethinkDbClient::accumulate(const Op& op, Deadline deadline) {
  if (!op.value.is_int()) return Completion::fail("not sent: only integers can be added");
  const auto query = op.f == "append" ? reql::append : reql::increment;
  return rethinkdb_written(server_.ask(query(op.key, op.value.as_int()), deadline), op);
}

}  // namespace clew
