#include "harness/systems/sql/sql_client.h"

#include <algorithm>
#include <utility>

#include "harness/error.h"
#include "harness/net/protocol_error.h"
#include "harness/systems/access.h"
#include "harness/systems/client_connection.h"
#include "harness/systems/stored_value.h"
#include "harness/systems/txn_parts.h"
#include "harness/systems/txn_steps.h"

namespace clew {
namespace {

constexpr int duplicate_key = 1062;  // ER_DUP_ENTRY

std::string where_key(const Op& op) { return " WHERE k = " + sql_bytes(op.key); }

// Puts a row where there is none, and changes it by `otherwise` where there is one.
std::string upsert(const Op& op, const std::string& value, const std::string& otherwise) {
  return "INSERT INTO clew.registers (k, v) VALUES (" + sql_bytes(op.key) + ", " +
         sql_bytes(value) + ") ON DUPLICATE KEY UPDATE v = " + otherwise;
}

std::string select_value(const Op& op) { return "SELECT v FROM clew.registers" + where_key(op); }

// For `scan`, and for `range`, which has no bounds. No UTF-8 key has the byte 0xff.
std::string select_range(const Op& op) {
  const Value *from = op.value.find("from"), *to = op.value.find("to"),
              *limit = op.value.find("limit");
  return "SELECT k, v FROM clew.registers WHERE k >= " +
         sql_bytes(op.key + (from != nullptr ? from->as_text() : "")) + " AND k < " +
         sql_bytes(op.key + (to != nullptr ? to->as_text() : "\xff")) + " ORDER BY k" +
         (limit != nullptr && limit->as_int() > 0 ? " LIMIT " + to_json(*limit) : "");
}

// Lists are kept as JSON: a last "]" makes room for the next element.
std::string append_element(const Op& op) {
  const std::string element = to_json(op.value);
  return upsert(op, "[" + element + "]",
                "CONCAT(LEFT(v, LENGTH(v) - 1), " + sql_bytes("," + element + "]") + ")");
}

std::string statement_for(const TxnStep& step, const std::string& locking) {
  const Op op{.key = step.key, .value = step.value};
  if (step.action == TxnStep::Action::read) return select_value(op) + locking;
  if (step.action == TxnStep::Action::append) return append_element(op);
  return upsert(op, stored_bytes(op.value), sql_bytes(stored_bytes(op.value)));
}

// The result of select_value().
Completion selected_value(const SqlResult& result) {
  if (!result.is_done()) return Completion::fail(result.error);
  if (result.found.empty()) return Completion::ok(Value());
  if (result.found.size() != 1 || result.found[0].size() != 1 || !result.found[0][0])
    return Completion::fail(not_understood_error + std::to_string(result.found.size()) + " rows");
  return Completion::ok(observed_value(*result.found[0][0]));
}

// What a `txn` asks, and what it sees.
class TxnStatements {
 public:
  explicit TxnStatements(const Op& op) : op_(op), parts_(parts_of(op)) {}

  bool changes() const {
    return std::any_of(parts_.begin(), parts_.end(),
                       [](const TxnPart& part) { return part.write; });
  }

  std::string look() const {
    std::string keys;
    for (const TxnPart& part : parts_) keys += (keys.empty() ? "" : ", ") + sql_bytes(row(part));
    return "SELECT k, v FROM clew.registers WHERE k IN (" + keys + ")";
  }

  // The answer to all of it: a write shows to the reads behind it.
  Completion see(const SqlResult& found) const {
    std::map<std::string, Value> held;
    for (const SqlResult::Row& each : found.found) {
      if (each.size() != 2 || !each[0] || !each[1]) return Completion::fail("cannot be parsed");
      held[*each[0]] = observed_value(*each[1]);
    }
    std::vector<Value> seen;
    for (const TxnPart& part : parts_) {
      Value& value = held[row(part)];
      if (part.write) value = part.value;
      if (!part.write && !part.value.is_nil() && value != part.value)
        return Completion::fail(std::string(compare_failed));
      seen.push_back(value);
    }
    return Completion::ok(with_values(op_, seen));
  }

  std::vector<std::string> change() const {
    std::vector<std::string> all;
    for (const TxnPart& part : parts_) {
      const Op one{.key = row(part)};
      if (!part.write) continue;
      const std::string value = sql_bytes(stored_bytes(part.value));
      all.push_back(part.value.is_nil() ? "DELETE FROM clew.registers" + where_key(one)
                                        : upsert(one, stored_bytes(part.value), value));
    }
    return all;
  }

 private:
  std::string row(const TxnPart& part) const { return op_.key + "/" + part.key; }

  const Op& op_;
  const std::vector<TxnPart> parts_;
};

}  // namespace

std::vector<std::string> sql_schema() {
  return {"CREATE DATABASE IF NOT EXISTS clew",
          "CREATE TABLE IF NOT EXISTS clew.registers (k VARBINARY(200) PRIMARY KEY, v LONGBLOB NOT "
          "NULL)"};
}

SqlLogin sql_login(const Options& given) {
  const std::string file = given.text(sql_login_option.name);
  if (file.empty()) return {};
  const Credentials login = read_login("--login-file", file);
  return {.user = login.user, .password = login.password};
}

std::string SqlNode::make_schema(Deadline deadline) {
  for (const std::string& statement : sql_schema())
    if (const SqlResult made = ask(statement, deadline); !made.is_done()) return made.error;
  return {};
}

// In small transactions, which hold up no other application.
std::string SqlNode::delete_rows(const Leftovers& leftovers) {
  const std::string statement =
      "DELETE FROM clew.registers WHERE k >= " + sql_bytes(leftovers.prefix()) + " AND k < " +
      sql_bytes(leftovers.prefix() + '\xff') + " LIMIT 1000";
  while (true) {
    const SqlResult result = ask(statement, Leftovers::request_deadline());
    if (!result.is_done()) return "DELETE: " + result.error;
    if (result.rows == 0) return {};
  }
}

std::string SqlNode::begin(Deadline deadline) {
  std::string why;
  Fd socket = cluster_.dial(node_, options_.port, deadline, why);
  if (!socket) return why;
  connection_.emplace(std::move(socket));
  MySqlConnection::StartTls start_tls;
  if (const NodeAccess* access = access_to(cluster_, node_); access != nullptr && access->tls)
    start_tls = [&](Fd plain, std::string& error) {
      return secure_client(cluster_, node_, std::move(plain), "", deadline, error);
    };
  if (why = connection_->greet(deadline, options_.login, start_tls); !why.empty()) return why;
  for (const std::string& statement : options_.session)
    if (const SqlResult done = connection_->ask(statement, deadline); !done.is_done()) {
      connection_.reset();  // It would answer in another mode.
      return statement + ": " + done.error;
    }
  return {};
}

SqlResult SqlNode::ask(const std::string& statement, Deadline deadline) {
  SqlResult result;
  if (connection_ && connection_->open()) result = connection_->ask(statement, deadline);
  if (result.fate != SqlResult::Fate::not_sent) return result;
  result.error = begin(deadline);
  return result.error.empty() ? connection_->ask(statement, deadline) : result;
}

SqlResult SqlNode::ask_on(const std::string& statement, Deadline deadline) {
  return connection_ ? connection_->ask(statement, deadline)
                     : SqlResult{.error = "the connection has ended"};
}

const VerbTable<SqlClient>& SqlClient::spoken() {
  static const VerbTable<SqlClient> table("the SQL client",
                                          {{"read", &SqlClient::read},
                                           {"write", &SqlClient::write},
                                           {"cas", &SqlClient::cas},
                                           {"delete", &SqlClient::erase},
                                           {"range", &SqlClient::scan},
                                           {"scan", &SqlClient::scan},
                                           {"increment", &SqlClient::increment},
                                           {"append", &SqlClient::append},
                                           {"add", &SqlClient::append},
                                           {"txn", &SqlClient::txn},
                                           {list_append_operation, &SqlClient::interactive_txn},
                                           {rw_register_operation, &SqlClient::interactive_txn}});
  return table;
}

Completion SqlClient::invoke(const Op& op, Deadline deadline) {
  return spoken().invoke(*this, op, deadline);
}

Completion SqlClient::unacknowledged(const SqlResult& result) {
  error_code_ = result.code;
  const bool refused =
      result.fate == SqlResult::Fate::not_sent ||
      (result.fate == SqlResult::Fate::answered && options_.definitely_refused(result.code));
  return refused ? Completion::fail(result.error) : Completion::info(result.error);
}

Completion SqlClient::read(const Op& op, Deadline deadline) {
  return selected_value(
      server_.ask(select_value(op), read_deadline(deadline, options_.read_timeout)));
}

// One that was done, whatever it found.
Completion SqlClient::change(const Op& op, const std::string& statement, Deadline deadline) {
  const SqlResult result = server_.ask(statement, deadline);
  return result.is_done() ? Completion::ok(op.value) : unacknowledged(result);
}

Completion SqlClient::write(const Op& op, Deadline deadline) {
  if (op.value.is_nil()) return change(op, "DELETE FROM clew.registers" + where_key(op), deadline);
  const std::string value = stored_bytes(op.value);
  return change(op, upsert(op, value, sql_bytes(value)), deadline);
}

Completion SqlClient::erase(const Op& op, Deadline deadline) {
  const SqlResult result = server_.ask("DELETE FROM clew.registers" + where_key(op), deadline);
  return result.is_done() ? Completion::ok(static_cast<std::int64_t>(result.rows))
                          : unacknowledged(result);
}

Completion SqlClient::scan(const Op& op, Deadline deadline) {
  const SqlResult result =
      server_.ask(select_range(op), read_deadline(deadline, options_.read_timeout));
  if (!result.is_done()) return Completion::fail(result.error);
  Value::List entries;
  for (const SqlResult::Row& row : result.found) {
    if (row.size() != 2 || !row[0] || !row[1]) return Completion::fail("cannot be parsed");
    entries.push_back(range_entry(op.key, *row[0], observed_value(*row[1])));
  }
  return Completion::ok(std::move(entries));
}

Completion SqlClient::cas(const Op& op, Deadline deadline) {
  const Value &held = op.value.as_list().at(0), &next = op.value.as_list().at(1);
  const std::string where = where_key(op) + " AND v = " + sql_bytes(stored_bytes(held));
  const std::string to = sql_bytes(stored_bytes(next));
  if (held.is_nil() && next.is_nil()) return Completion::fail("not sent: nil to nil");
  const SqlResult result = server_.ask(
      held.is_nil()
          ? "INSERT INTO clew.registers (k, v) VALUES (" + sql_bytes(op.key) + ", " + to + ")"
      : next.is_nil() ? "DELETE FROM clew.registers" + where
                      : "UPDATE clew.registers SET v = " + to + where,
      deadline);
  const bool another =
      result.is_done() ? result.rows == 0 : held.is_nil() && result.code == duplicate_key;
  if (another) return Completion::fail(std::string(compare_failed));
  return result.is_done() ? Completion::ok(op.value) : unacknowledged(result);
}

Completion SqlClient::increment(const Op& op, Deadline deadline) {
  if (!op.value.is_int() && !op.value.is_nil())
    return Completion::fail("not sent: only integers can be added");
  const std::string by = op.value.is_nil() ? "1" : std::to_string(op.value.as_int());
  return change(op, upsert(op, by, "CAST(CAST(v AS CHAR) AS SIGNED) + " + by), deadline);
}

Completion SqlClient::append(const Op& op, Deadline deadline) {
  return change(op, append_element(op), deadline);
}

// Nothing is done before COMMIT: a server takes back what belongs to a connection that has ended.
Completion SqlClient::txn(const Op& op, Deadline deadline) {
  const TxnStatements statements(op);
  if (!statements.changes()) {
    const SqlResult found =
        server_.ask(statements.look(), read_deadline(deadline, options_.read_timeout));
    return found.is_done() ? statements.see(found) : Completion::fail(found.error);
  }
  const auto give_up = [&](std::string why) {
    server_.hang_up();
    return Completion::fail("not committed: " + std::move(why));
  };
  if (const SqlResult begun = begin_txn({op.key}, deadline); !begun.is_done())
    return give_up(begun.error);
  const SqlResult found = server_.ask_on(statements.look() + options_.locking, deadline);
  if (!found.is_done()) return give_up(found.error);
  Completion seen = statements.see(found);
  if (seen.kind != Kind::ok) {
    server_.hang_up();
    return seen;
  }
  for (const std::string& change : statements.change())
    if (const SqlResult changed = server_.ask_on(change, deadline); !changed.is_done())
      return give_up(changed.error);
  const SqlResult committed = server_.ask_on("COMMIT", deadline);
  if (committed.is_done()) return seen;
  server_.hang_up();
  return unacknowledged(committed);
}

// A read-only transaction takes no locks: it reads a snapshot.
Completion SqlClient::interactive_txn(const Op& op, Deadline deadline) {
  const std::vector<TxnStep> steps = txn_steps(op);
  const bool writes = !is_read_only(steps);
  if (!writes && steps.size() == 1) {
    const Completion found = read({.key = steps[0].key}, deadline);
    return found.kind == Kind::ok ? Completion::ok(with_values(op, {found.value})) : found;
  }
  if (!writes) deadline = read_deadline(deadline, options_.read_timeout);
  std::set<std::string> keys;
  if (writes)
    for (const TxnStep& step : steps) keys.insert(step.key);

  SqlResult last = begin_txn(keys, deadline);
  std::vector<Value> results;
  for (auto step = steps.begin(); step != steps.end() && last.is_done(); ++step) {
    last = server_.ask_on(statement_for(*step, writes ? options_.locking : ""), deadline);
    Completion result =
        step->action == TxnStep::Action::read ? selected_value(last) : Completion::ok(step->value);
    if (result.kind != Kind::ok && last.is_done()) last = {.error = result.error};
    results.push_back(std::move(result.value));
  }
  if (!last.is_done()) {
    roll_back(last, deadline);
    return Completion::fail("not committed: " + last.error);
  }
  last = server_.ask_on("COMMIT", deadline);
  if (last.is_done()) return Completion::ok(with_values(op, results));
  roll_back(last, deadline);
  return writes ? unacknowledged(last) : Completion::fail(last.error);
}

SqlResult SqlClient::begin_txn(const std::set<std::string>& keys, Deadline deadline) {
  SqlResult begun = server_.ask(options_.begin, deadline);
  if (!begun.is_done() || !options_.lock_rows || keys.empty()) return begun;
  std::string rows;
  for (const std::string& key : keys)
    rows += (rows.empty() ? "(" : ", (") + sql_bytes(key + "#lock") + ", '0')";
  // An update that changes nothing is not replicated.
  return server_.ask_on("INSERT INTO clew.registers (k, v) VALUES " + rows +
                            " ON DUPLICATE KEY UPDATE v = CAST(CAST(v AS CHAR) AS SIGNED) + 1",
                        deadline);
}

// The next BEGIN would commit a transaction that is still open.
void SqlClient::roll_back(const SqlResult& failed, Deadline deadline) {
  if (failed.fate != SqlResult::Fate::answered || !server_.ask_on("ROLLBACK", deadline).is_done())
    server_.hang_up();
}

}  // namespace clew
