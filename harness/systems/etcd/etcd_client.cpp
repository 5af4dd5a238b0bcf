#include "harness/systems/etcd/etcd_client.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>

#include "harness/io/base64.h"
#include "harness/systems/access.h"
#include "harness/systems/etcd/etcd_errors.h"
#include "harness/systems/read_modify_write.h"
#include "harness/systems/stored_value.h"
#include "harness/systems/txn_parts.h"
#include "harness/systems/txn_steps.h"

namespace clew {
namespace {

using nlohmann::json;

constexpr std::chrono::seconds lock_lease{5};

std::string etcd_key(const Op& op) { return base64_encode(etcd_key_of(op)); }

// What an answer that is no success says of itself.
struct Refusal {
  int code = 2;  // UNKNOWN
  std::string message{};
};

Refusal refusal_of(const HttpResult& result) {
  const json body = json::parse(result.body, nullptr, false);
  Refusal refusal{.message = "HTTP " + std::to_string(result.status)};
  if (!body.is_object()) return refusal;
  if (const auto code = body.find("code"); code != body.end() && code->is_number_integer())
    refusal.code = code->get<int>();
  for (const char* name : {"message", "error"}) {
    const auto text = body.find(name);
    if (text == body.end() || !text->is_string()) continue;
    refusal.message = text->get<std::string>();
    break;
  }
  return refusal;
}

// A read that came to nothing has had no effect: that is a failure, whatever went wrong.
Completion failed_read(const HttpResult& result) {
  if (result.fate != HttpResult::Fate::answered) return Completion::fail(result.error);
  return Completion::fail(refusal_of(result).message);
}

Completion failed_mutation(const HttpResult& result) {
  if (result.fate == HttpResult::Fate::not_sent) return Completion::fail(result.error);
  if (result.fate == HttpResult::Fate::lost) return Completion::info(result.error);
  const Refusal refusal = refusal_of(result);
  if (etcd_definitely_refused(refusal.code, refusal.message))
    return Completion::fail(refusal.message);
  return Completion::info(refusal.message);
}

bool success(const HttpResult& result) {
  return result.fate == HttpResult::Fate::answered && result.status == 200;
}

// An answer of etcd carries its header; anything else did not come from it.
json parse_answer(const HttpResult& result) {
  json body = json::parse(result.body, nullptr, false);
  if (!body.is_object() || !body.contains("header")) return json(nullptr);
  return body;
}

std::string etcd_value(const Value& value) { return base64_encode(stored_bytes(value)); }

// The part of a transaction that leaves `value` behind.
json request_to_hold(const std::string& key, const Value& value) {
  if (value.is_nil()) return {{"requestDeleteRange", {{"key", key}}}};
  return {{"requestPut", {{"key", key}, {"value", etcd_value(value)}}}};
}

// The part that reads a key; `serializable`: as this node has it.
json request_to_read(const std::string& key, bool serializable) {
  json range{{"key", key}};
  if (serializable) range["serializable"] = true;
  return range;
}

json comparison(const std::string& key, const Value& value) {
  if (value.is_nil())
    return {{"key", key}, {"target", "CREATE"}, {"result", "EQUAL"}, {"createRevision", "0"}};
  return {{"key", key}, {"target", "VALUE"}, {"result", "EQUAL"}, {"value", etcd_value(value)}};
}

json unchanged_since(const std::string& key, std::int64_t revision) {
  return {{"key", key},
          {"target", "MOD"},
          {"result", "EQUAL"},
          {"modRevision", std::to_string(revision)}};
}

std::optional<std::string> bytes_of(const json& kv, const char* name) {
  const auto member = kv.find(name);
  if (member == kv.end()) return std::string();  // Empty ones are left out.
  if (!member->is_string()) return std::nullopt;
  return base64_decode(member->get_ref<const std::string&>());
}

std::int64_t whole_number(const json& object, const char* name) {
  const auto member = object.find(name);
  if (member == object.end() || !member->is_string()) return 0;
  return std::strtoll(member->get_ref<const std::string&>().c_str(), nullptr, 10);
}

// What a key holds, and the revision of its last change; 0: there is no such key.
struct Held {
  Value value{};
  std::int64_t changed = 0;
};

// Of the one key of a range answer. Nothing if it cannot be understood.
std::optional<Held> held_in(const json& body, const std::string& key) {
  const auto kvs = body.find("kvs");
  if (kvs == body.end()) return Held();  // Empty lists are left out.
  if (!kvs->is_array() || kvs->size() > 1) return std::nullopt;
  if (kvs->empty()) return Held();
  const json& kv = kvs->front();
  if (!kv.is_object() || bytes_of(kv, "key") != key) return std::nullopt;
  const auto bytes = bytes_of(kv, "value");
  if (!bytes) return std::nullopt;
  return Held{.value = observed_value(*bytes), .changed = whole_number(kv, "mod_revision")};
}

// An answer that knows of all that was done before: its header tells the last change.
Completion latest(Value value, const json& body) {
  Completion done = Completion::ok(std::move(value));
  done.revision = whole_number(body.at("header"), "revision");
  return done;
}
// Of a change. What leaves nothing behind may have changed nothing, and has no number then.
Completion changed(const Value& value, const Value& left, const json& body) {
  return left.is_nil() ? Completion::ok(value) : latest(value, body);
}

// What became of a transaction that changes something. `refused`: the error where its compares do
// not hold; done(body): the answer where they do.
template <class Done>
Completion committed(const HttpResult& result, std::string_view refused, const Done& done) {
  if (!success(result)) return failed_mutation(result);
  const json body = parse_answer(result);
  const auto succeeded = body.is_null() ? body.end() : body.find("succeeded");
  if (body.is_null() || (succeeded != body.end() && !succeeded->is_boolean()))
    return Completion::info(not_understood(result));
  // False fields are left out.
  if (succeeded == body.end() || !succeeded->template get<bool>())
    return Completion::fail(std::string(refused));
  return done(body);
}

// The parts of a transaction with what its reads saw. Nothing if that cannot be understood.
std::optional<Value> seen_in(const json& body, const Op& op) {
  const auto responses = body.find("responses");
  const std::vector<TxnPart> parts = parts_of(op);
  if (responses == body.end() || !responses->is_array() || responses->size() != parts.size())
    return std::nullopt;
  std::vector<Value> seen;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    const json& response = (*responses)[i];
    if (parts[i].write) {
      seen.push_back(parts[i].value);
      continue;
    }
    if (!response.is_object() || !response.contains("response_range")) return std::nullopt;
    const auto held = held_in(response["response_range"], etcd_key_of(op) + "/" + parts[i].key);
    if (!held) return std::nullopt;
    seen.push_back(held->value);
  }
  return with_values(op, seen);
}

// Takes what a watch's stream says, line by line.
class WatchReader {
 public:
  void take_line(const std::string& line) {
    const json message = json::parse(line, nullptr, false);
    const auto result = message.is_object() ? message.find("result") : message.end();
    if (!message.is_object() || result == message.end() || !result->is_object()) {
      trouble_ = line.substr(0, 200);
      return;
    }
    begun_ = begun_ || result->value("created", false);
    if (result->value("canceled", false))
      trouble_ = "canceled: " + result->value("cancel_reason", "");
    forgotten_ = forgotten_ || whole_number(*result, "compact_revision") > 0;
    const auto events = result->find("events");
    if (events == result->end() || !events->is_array()) return;
    for (const json& event : *events) {
      const auto kv = event.find("kv");
      if (kv == event.end()) continue;
      const bool gone = event.value("type", "") == "DELETE";
      events_.emplace_back(
          Value::List{whole_number(*kv, "mod_revision"), bytes_of(*kv, "key").value_or("?"),
                      gone ? Value() : observed_value(bytes_of(*kv, "value").value_or("?"))});
    }
  }
  Value::List take_events() { return std::move(events_); }
  const std::string& trouble() const { return trouble_; }
  bool begun() const { return begun_; }
  bool forgotten() const { return forgotten_; }

 private:
  std::string trouble_{};
  Value::List events_{};
  bool begun_ = false;
  bool forgotten_ = false;  // What was asked for is no longer there.
};

}  // namespace

const VerbTable<EtcdClient>& EtcdClient::spoken() {
  static const VerbTable<EtcdClient> table("etcd's client",
                                           {{"read", &EtcdClient::read},
                                            {"write", &EtcdClient::write},
                                            {"cas", &EtcdClient::cas},
                                            {"acquire", &EtcdClient::acquire},
                                            {acquire_fenced, &EtcdClient::acquire},
                                            {"release", &EtcdClient::release},
                                            {"watch", &EtcdClient::watch},
                                            {"txn", &EtcdClient::txn},
                                            {list_append_operation, &EtcdClient::optimistic_txn},
                                            {rw_register_operation, &EtcdClient::optimistic_txn},
                                            {"announce", &EtcdClient::announce},
                                            {"withdraw", &EtcdClient::withdraw},
                                            {"discover", &EtcdClient::discover}},
                                           &EtcdClient::modify_held);
  return table;
}

HttpResult EtcdClient::authorized(HttpRequest request, Deadline deadline,
                                  const std::function<HttpResult(const HttpRequest&)>& send) {
  const auto login = [&](const Credentials& user, std::string& why) {
    const Value question = Value::object({{"name", user.user}, {"password", user.password}});
    const HttpResult result =
        http_.send(json_post("/v3/auth/authenticate", to_json(question)), deadline);
    why = failed_read(result).error;
    const json body = parse_answer(result);
    return body.contains("token") && body["token"].is_string() ? body["token"].get<std::string>()
                                                               : "";
  };
  HttpResult result{.fate = HttpResult::Fate::not_sent};
  const auto token = auth_.token(login, deadline, result.error);
  if (!token) return result;
  if (!token->empty()) request.headers.emplace_back("Authorization", *token);
  result = send(request);
  if (!success(result)) auth_.note_error(*token, result.body);
  return result;
}

HttpResult EtcdClient::ask(const std::string& path, const std::string& body, Deadline deadline) {
  return authorized(json_post(path, body), deadline,
                    [&](const HttpRequest& request) { return http_.send(request, deadline); });
}

HttpResult EtcdClient::look_up(const std::string& key, Deadline deadline) {
  const Deadline patience = read_deadline(deadline, options_.read_timeout);
  return ask("/v3/kv/range", request_to_read(key, options_.serializable).dump(), patience);
}

Completion EtcdClient::read(const Op& op, Deadline deadline) {
  const HttpResult result = look_up(etcd_key(op), deadline);
  if (!success(result)) return failed_read(result);
  const json body = parse_answer(result);
  const auto held = body.is_null() ? std::nullopt : held_in(body, etcd_key_of(op));
  if (!held) return Completion::fail(not_understood(result));
  return options_.serializable ? Completion::ok(held->value) : latest(held->value, body);
}

// Where nothing is to be changed the answer tells no revision: that would be of somebody else's
// change.
Completion EtcdClient::modify_held(const Op& op, Deadline deadline) {
  const std::string key = etcd_key(op);
  const HttpResult found = look_up(key, deadline);
  if (!success(found)) return failed_read(found);
  const json before = parse_answer(found);
  const auto held = before.is_null() ? std::nullopt : held_in(before, etcd_key_of(op));
  if (!held) return Completion::fail(not_understood(found));
  Modified wanted = modify(op, held->value);
  if (!wanted.error.empty()) return Completion::fail(wanted.error);
  if (!wanted.next) return Completion::ok(std::move(wanted.answer));
  const json request{{"compare", json::array({unchanged_since(key, held->changed)})},
                     {"success", json::array({request_to_hold(key, *wanted.next)})}};
  return committed(ask("/v3/kv/txn", request.dump(), deadline), changed_meanwhile,
                   [&](const json& body) { return latest(std::move(wanted.answer), body); });
}

Completion EtcdClient::write(const Op& op, Deadline deadline) {
  const json hold = request_to_hold(etcd_key(op), op.value);
  const json old_read{{"key", etcd_key(op)}, {"revision", 1}};
  const json guarded{{"success", {hold, {{"requestRange", old_read}}}}};
  const char* path = op.value.is_nil() ? "/v3/kv/deleterange" : "/v3/kv/put";
  // A correct server rejects each guarded write, so the others must make the run mean something.
  const bool is_odd = op.value.is_int() && op.value.as_int() % 2 != 0;
  const HttpResult result = options_.guarded_writes && !is_odd
                                ? ask("/v3/kv/txn", guarded.dump(), deadline)
                                : ask(path, hold.begin().value().dump(), deadline);
  if (!success(result)) return failed_mutation(result);
  const json body = parse_answer(result);
  if (body.is_null()) return Completion::info(not_understood(result));
  return changed(op.value, op.value, body);
}

Completion EtcdClient::cas(const Op& op, Deadline deadline) {
  const std::string key = etcd_key(op);
  const Value::List& values = op.value.as_list();
  const json request{{"compare", json::array({comparison(key, values.at(0))})},
                     {"success", json::array({request_to_hold(key, values.at(1))})}};
  return committed(ask("/v3/kv/txn", request.dump(), deadline), compare_failed,
                   [&](const json& body) { return changed(op.value, values.at(1), body); });
}

// What a transaction reads tells no revision: one that changes nothing has none of its own.
Completion EtcdClient::txn(const Op& op, Deadline deadline) {
  json compare = json::array(), steps = json::array();
  bool changes = false;
  for (const TxnPart& part : parts_of(op)) {
    const std::string key = base64_encode(etcd_key_of(op) + "/" + part.key);
    if (part.write) {
      steps.push_back(request_to_hold(key, part.value));
    } else {
      if (!part.value.is_nil()) compare.push_back(comparison(key, part.value));
      steps.push_back({{"requestRange", request_to_read(key, options_.serializable)}});
    }
    changes = changes || part.write;
  }
  const json request{{"compare", compare}, {"success", steps}};
  const Deadline patience = changes ? deadline : read_deadline(deadline, options_.read_timeout);
  const HttpResult result = ask("/v3/kv/txn", request.dump(), patience);
  if (!changes && !success(result)) return failed_read(result);
  return committed(result, compare_failed, [&](const json& body) {
    auto seen = seen_in(body, op);
    if (!seen) return Completion::info(not_understood(result));
    return changes ? latest(std::move(*seen), body) : Completion::ok(std::move(*seen));
  });
}

Completion EtcdClient::optimistic_txn(const Op& op, Deadline deadline) {
  std::set<std::string> keys;
  for (const TxnStep& step : txn_steps(op)) keys.insert(step.key);
  const auto stored_key = [](const std::string& key) { return etcd_key({.key = key}); };
  json reads = json::array();
  for (const std::string& key : keys)
    reads.push_back({{"requestRange", request_to_read(stored_key(key), options_.serializable)}});
  const HttpResult found = ask("/v3/kv/txn", json{{"success", reads}}.dump(),
                               read_deadline(deadline, options_.read_timeout));
  if (!success(found)) return failed_read(found);
  const json before = parse_answer(found);
  const json responses = before.is_null() ? json() : before.value("responses", json());
  if (!responses.is_array() || responses.size() != keys.size())
    return Completion::fail(not_understood(found));

  std::map<std::string, Value> snapshot;
  json unchanged = json::array();
  for (const std::string& key : keys) {
    const json& response = responses[snapshot.size()];
    const auto held = response.contains("response_range")
                          ? held_in(response["response_range"], etcd_key_of({.key = key}))
                          : std::nullopt;
    if (!held) return Completion::fail(not_understood(found));
    snapshot[key] = held->value;
    unchanged.push_back(unchanged_since(stored_key(key), held->changed));
  }
  LocalTxn local = run_locally(op, std::move(snapshot));
  if (!local.error.empty()) return Completion::fail(local.error);
  if (local.written.empty()) return Completion::ok(std::move(local.response));

  json puts = json::array();
  for (const auto& [key, value] : local.written)
    puts.push_back(request_to_hold(stored_key(key), value));
  const json request{{"compare", unchanged}, {"success", puts}};
  return committed(ask("/v3/kv/txn", request.dump(), deadline), changed_meanwhile,
                   [&](const json& body) { return latest(std::move(local.response), body); });
}

// A lease that was granted and is not used ends by itself.
std::string EtcdClient::grant_lease(std::int64_t seconds, std::string& why, Deadline deadline) {
  const HttpResult result =
      ask("/v3/lease/grant", json{{"TTL", std::to_string(seconds)}}.dump(), deadline);
  const json granted = success(result) ? parse_answer(result) : json(nullptr);
  if (granted.is_object() && granted.contains("ID") && granted.at("ID").is_string()) {
    std::string id = granted.at("ID").get<std::string>();
    note_lease(id, seconds);
    return id;
  }
  why = "no lease: " + (success(result) ? result.body.substr(0, 200) : failed_read(result).error);
  return {};
}

// An election starts its time anew.
void EtcdClient::note_lease(const std::string& id, std::int64_t seconds) {
  if (leftovers_ != nullptr)
    leftovers_->note(Leftovers::Type::session,
                     {.id = id, .expires = Clock::now() + 2 * std::chrono::seconds(seconds)});
}

std::string EtcdClient::revoke_lease(const std::string& id, Deadline deadline) {
  constexpr int not_found = 5;
  const HttpResult result = ask("/v3/lease/revoke", json{{"ID", id}}.dump(), deadline);
  return success(result) || refusal_of(result).code == not_found ? "" : failed_read(result).error;
}

std::string EtcdClient::delete_prefix(const Op& op, Deadline deadline) {
  std::string end = etcd_key_of(op);
  ++end.back();
  const json range{{"key", etcd_key(op)}, {"range_end", base64_encode(end)}};
  const HttpResult result = ask("/v3/kv/deleterange", range.dump(), deadline);
  return success(result) ? "" : failed_read(result).error;
}

// Whoever announced himself here before keeps his lease alive.
Completion EtcdClient::announce(const Op& op, Deadline deadline) {
  const Value::List& wanted = op.value.as_list();
  const std::string key = base64_encode(etcd_key_of(op) + "/" + wanted.at(0).as_text());
  if (const auto lease = leases_.find(key); lease != leases_.end()) {
    note_lease(lease->second, wanted.at(1).as_int());
    const HttpResult result =
        ask("/v3/lease/keepalive", json{{"ID", lease->second}}.dump(), deadline);
    if (!success(result)) return failed_mutation(result);
    const json body = json::parse(result.body, nullptr, false);
    const bool alive =
        body.is_object() && body.contains("result") && body["result"].contains("TTL");
    return alive ? Completion::ok(op.value) : Completion::fail("its lease is over");
  }
  std::string why;
  const std::string lease = grant_lease(wanted.at(1).as_int(), why, deadline);
  if (lease.empty()) return Completion::fail(why);
  const json put{{"key", key}, {"value", etcd_value(wanted.at(0))}, {"lease", lease}};
  const HttpResult result = ask("/v3/kv/put", put.dump(), deadline);
  if (!success(result)) return failed_mutation(result);
  const json body = parse_answer(result);
  if (body.is_null()) return Completion::info(not_understood(result));
  leases_[key] = lease;
  return latest(op.value, body);
}

Completion EtcdClient::withdraw(const Op& op, Deadline deadline) {
  const std::string key = base64_encode(etcd_key_of(op) + "/" + op.value.as_text());
  leases_.erase(key);
  const HttpResult result = ask("/v3/kv/deleterange", json{{"key", key}}.dump(), deadline);
  if (!success(result)) return failed_mutation(result);
  return parse_answer(result).is_null() ? Completion::info(not_understood(result))
                                        : Completion::ok(op.value);
}

Completion EtcdClient::discover(const Op& op, Deadline deadline) {
  json range = request_to_read(base64_encode(etcd_key_of(op) + "/"), options_.serializable);
  range["range_end"] = base64_encode(etcd_key_of(op) + "0");
  const Deadline patience = read_deadline(deadline, options_.read_timeout);
  const HttpResult result = ask("/v3/kv/range", range.dump(), patience);
  if (!success(result)) return failed_read(result);
  const json body = parse_answer(result);
  const json kvs = body.is_object() ? body.value("kvs", json::array()) : json(nullptr);
  Value::List names;
  for (const json& kv : kvs) {
    const auto name = kv.is_object() ? bytes_of(kv, "value") : std::nullopt;
    if (!name) return Completion::fail(not_understood(result));
    names.push_back(observed_value(*name));
  }
  return kvs.is_array() ? Completion::ok(std::move(names))
                        : Completion::fail(not_understood(result));
}

// A client that does not stand still releases long before its lease expires. One
// that got the lock late cannot rely on that: it does not say that it holds it.
Completion EtcdClient::acquire(const Op& op, Deadline deadline) {
  const Deadline asked = Clock::now();
  std::string why;
  const std::string lease = grant_lease(lock_lease.count(), why, deadline);
  if (lease.empty()) return Completion::fail(why);
  const json request{{"name", etcd_key(op)}, {"lease", lease}};
  const HttpResult result = ask("/v3/lock/lock", request.dump(), deadline);
  if (!success(result)) return failed_mutation(result);
  const json body = parse_answer(result);
  if (body.is_null() || !body.contains("key") || !body.at("key").is_string())
    return Completion::info(not_understood(result));
  if (Clock::now() - asked > lock_lease / 2.0)
    return Completion::info("granted when half of its lease was over");
  held_ = body.at("key").get<std::string>();
  return Completion::ok(op.f == acquire_fenced ? whole_number(body.at("header"), "revision")
                                               : op.value);
}

// Ends with the deadline as a rule; what came until then is the answer.
Completion EtcdClient::watch(const Op& op, Deadline deadline) {
  // With --existing the key is this run's prefix: the writes of other runs are not its own.
  const std::string prefix = etcd_key_of(op);
  std::string range_end = prefix;
  ++range_end.back();
  json create{{"key", base64_encode(prefix)}, {"range_end", base64_encode(range_end)}};
  if (op.value.is_int()) create["start_revision"] = std::to_string(op.value.as_int());
  const std::string body = json{{"create_request", create}}.dump();
  WatchReader reader;
  const HttpResult result =
      authorized(json_post("/v3/watch", body), deadline, [&](const HttpRequest& request) {
        return http_.stream_lines(request,
                                  std::min(deadline, Clock::now() + left(deadline) * 9 / 10),
                                  [&](const std::string& line) { reader.take_line(line); });
      });
  if (!reader.begun())
    return Completion::fail(reader.trouble().empty() ? result.error : reader.trouble());
  Value::List events = reader.take_events();
  if (events.empty() && reader.forgotten()) return Completion::fail(std::string(history_forgotten));
  return Completion::ok(std::move(events));
}

// Its failure is no news: without a keep-alive the lease ends the lock anyhow.
Completion EtcdClient::release(const Op& op, Deadline deadline) {
  const std::string key = std::exchange(held_, {});
  const HttpResult result = ask("/v3/lock/unlock", json{{"key", key}}.dump(), deadline);
  if (success(result) && !parse_answer(result).is_null()) return Completion::ok(op.value);
  return Completion::info("the lease will end it: " + failed_read(result).error);
}

}  // namespace clew
