#include "harness/systems/consul/consul_client.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "harness/io/base64.h"
#include "harness/records/expected_error.h"
#include "harness/systems/consul/consul_errors.h"
#include "harness/systems/read_modify_write.h"
#include "harness/systems/stored_value.h"
#include "harness/systems/txn_parts.h"
#include "harness/systems/txn_steps.h"

namespace clew {
namespace {

using nlohmann::json;

constexpr std::chrono::seconds session_lease{10};  // Consul allows no shorter one.
// Consul may keep a session for twice its time, and a failed service for a minute and a half.
constexpr Nanos longest_session = 3 * session_lease, longest_service = std::chrono::minutes(2);

// Keys are made by workloads, of letters, digits and dashes: they need no escapes in a URL.
std::string consul_key(const Op& op) { return "clew/" + op.key; }

std::string complaint_of(const HttpResult& result) {
  if (result.fate != HttpResult::Fate::answered) return result.error;
  const std::string status = "HTTP " + std::to_string(result.status);
  return result.body.empty() ? status : result.body.substr(0, 300);
}

// An agent with -dev ends its answers with a new line.
bool says(const HttpResult& result, const std::string& word) {
  return result.body == word || result.body == word + "\n";
}

// What became of a mutation that was not answered with status 200.
Completion unsuccessful(const HttpResult& result) {
  const std::string why = complaint_of(result);
  const bool refused = result.fate == HttpResult::Fate::answered && result.status == 500 &&
                       consul_definitely_refused(result.body);
  return refused || result.fate == HttpResult::Fate::not_sent ? Completion::fail(why)
                                                              : Completion::info(why);
}

// A key and what it holds, as Consul writes it. Nothing if it cannot be understood.
std::optional<std::pair<std::string, ConsulEntry>> entry_in(const json& found) {
  if (!found.is_object()) return std::nullopt;
  const json name = found.value("Key", json()), value = found.value("Value", json()),
             index = found.value("ModifyIndex", json());
  // An empty value is null.
  const auto bytes = value.is_string() ? base64_decode(value.get_ref<const std::string&>())
                     : value.is_null() ? std::optional<std::string>("")
                                       : std::nullopt;
  if (!name.is_string() || !bytes || !index.is_number_unsigned() || index == 0) return std::nullopt;
  return std::pair(name.get<std::string>(), ConsulEntry{.value = observed_value(*bytes),
                                                        .index = index.get<std::uint64_t>(),
                                                        .session = found.value("Session", "")});
}

}  // namespace

const VerbTable<ConsulClient>& ConsulClient::spoken() {
  static const VerbTable<ConsulClient> table(
      "Consul's client",
      {{"read", &ConsulClient::read},
       {"write", &ConsulClient::write},
       {"cas", &ConsulClient::cas},
       {"delete", &ConsulClient::write},  // Its value is nil, and Consul reports no count.
       {"range", &ConsulClient::range},
       {"acquire", &ConsulClient::acquire},
       {acquire_fenced, &ConsulClient::acquire},
       {"release", &ConsulClient::release},
       {"txn", &ConsulClient::txn},
       {list_append_operation, &ConsulClient::optimistic_txn},
       {rw_register_operation, &ConsulClient::optimistic_txn},
       {"announce", &ConsulClient::announce},
       {"withdraw", &ConsulClient::withdraw},
       {"discover", &ConsulClient::discover}},
      &ConsulClient::modify_held);
  return table;
}

// Consul omits what the token may not read, which would look like a violation.
static bool is_filtered(const HttpResult& result) {
  return result.headers.contains("x-consul-results-filtered-by-acls");
}
constexpr const char* filtered_error = "the token may not read all of the result";

// A key that is not there is a 404 without a word; the header tells it from that of somebody else.
ConsulClient::Found ConsulClient::look_up(const std::string& key, const std::string& consistency,
                                          Deadline deadline) {
  const std::string mode = consistency == "default" ? "" : "?" + consistency;
  const HttpResult result = http_.send({.path = "/v1/kv/" + key + mode, .tell_headers = true},
                                       read_deadline(deadline, options_.read_timeout));
  const bool consuls = result.headers.contains("x-consul-index");
  if (consuls && result.status == 404 && result.body.empty()) return {.entry = ConsulEntry{}};
  if (!consuls || result.status != 200) return {.error = complaint_of(result)};
  const json body = json::parse(result.body, nullptr, false);
  if (!body.is_array() || body.size() != 1 || !body[0].is_object())
    return {.error = not_understood(result)};
  auto entry = entry_in(body[0]);
  if (!entry || entry->first != key) return {.error = not_understood(result)};
  return {.entry = std::move(entry->second)};
}

Completion ConsulClient::leave(const Op& op, const Value& value, const std::string& condition,
                               Deadline deadline) {
  const bool gone = value.is_nil();
  const HttpResult result =
      http_.send({.method = gone ? "DELETE" : "PUT",
                  .path = "/v1/kv/" + consul_key(op) + (condition.empty() ? "" : "?" + condition),
                  .body = gone ? "" : stored_bytes(value)},
                 deadline);
  if (result.fate != HttpResult::Fate::answered || result.status != 200)
    return unsuccessful(result);
  if (says(result, "true")) return Completion::ok(op.value);
  if (says(result, "false") && !condition.empty()) return Completion::fail(changed_meanwhile);
  return Completion::info(not_understood(result));
}

Completion ConsulClient::read(const Op& op, Deadline deadline) {
  Found found = look_up(consul_key(op), options_.consistency, deadline);
  return found.entry ? Completion::ok(std::move(found.entry->value))
                     : Completion::fail(std::move(found.error));
}

Completion ConsulClient::write(const Op& op, Deadline deadline) {
  return leave(op, op.value, "", deadline);
}

// Whoever changed the key between the two requests may have left the old value behind again: only
// what the first one showed is a compare that failed.
Completion ConsulClient::cas(const Op& op, Deadline deadline) {
  const Value::List& values = op.value.as_list();
  // Consul says yes where it should delete what is gone already.
  if (values.at(1).is_nil()) return Completion::fail("not sent: Consul cannot CAS to nil");
  const Found found = look_up(consul_key(op), "consistent", deadline);
  if (!found.entry) return Completion::fail("not sent: " + found.error);
  if (found.entry->value != values.at(0)) return Completion::fail(std::string(compare_failed));
  return leave(op, values.at(1), "cas=" + std::to_string(found.entry->index), deadline);
}

// What shows how things are is asked as reads are; only what then changes something must hold.
Completion ConsulClient::modify_held(const Op& op, Deadline deadline) {
  const Found found = look_up(consul_key(op), options_.consistency, deadline);
  if (!found.entry) return Completion::fail("not sent: " + found.error);
  Modified wanted = modify(op, found.entry->value);
  if (!wanted.error.empty()) return Completion::fail(wanted.error);
  if (!wanted.next) return Completion::ok(std::move(wanted.answer));
  Completion done = leave(op, *wanted.next, "cas=" + std::to_string(found.entry->index), deadline);
  if (done.kind == Kind::ok) done.value = std::move(wanted.answer);
  return done;
}

// All keys with this prefix, as they are at one moment.
std::optional<ConsulClient::Entries> ConsulClient::look_below(const std::string& prefix,
                                                              std::string& why, Deadline deadline) {
  const std::string mode = options_.consistency == "default" ? "" : "&" + options_.consistency;
  const HttpResult result =
      http_.send({.path = "/v1/kv/" + prefix + "?recurse" + mode, .tell_headers = true},
                 read_deadline(deadline, options_.read_timeout));
  const bool consuls = result.headers.contains("x-consul-index");
  if (is_filtered(result)) return why = filtered_error, std::nullopt;
  if (consuls && result.status == 404 && result.body.empty()) return Entries{};
  const json body = json::parse(result.body, nullptr, false);
  why = complaint_of(result);
  if (!consuls || result.status != 200 || !body.is_array()) return std::nullopt;
  Entries entries;
  for (const json& found : body) {
    auto entry = entry_in(found);
    if (!entry) return std::nullopt;
    entries.push_back(std::move(*entry));
  }
  return entries;
}

Completion ConsulClient::range(const Op& op, Deadline deadline) {
  std::string why;
  const std::string prefix = consul_key(op);
  const auto found = look_below(prefix, why, deadline);
  if (!found) return Completion::fail(why);
  Value::List entries;
  for (const auto& [key, entry] : *found) entries.push_back(range_entry(prefix, key, entry.value));
  return Completion::ok(std::move(entries));
}

// What was read must still be so when the rest is written: a transaction says that by indexes.
Completion ConsulClient::txn(const Op& op, Deadline deadline) {
  std::string why;
  const auto before = look_below(consul_key(op) + "/", why, deadline);
  if (!before) return Completion::fail("not sent: " + why);
  std::map<std::string, ConsulEntry> after(before->begin(), before->end());
  std::vector<Value> seen;
  std::map<std::string, bool> used;  // By key: whether it is written.
  for (const TxnPart& part : parts_of(op)) {
    const std::string key = consul_key(op) + "/" + part.key;
    if (part.write) after[key].value = part.value;
    if (!part.write && !part.value.is_nil() && after[key].value != part.value)
      return Completion::fail(std::string(compare_failed));
    seen.push_back(after[key].value);
    used[key] = used[key] || part.write;
  }
  return commit(used, std::move(after), with_values(op, seen), deadline);
}

// `get` fails a transaction if its key is missing, and `get-tree` does not. The final dot keeps a
// key from being the prefix of another.
Completion ConsulClient::optimistic_txn(const Op& op, Deadline deadline) {
  const auto stored_key = [](const std::string& key) { return consul_key({.key = key}) + "."; };
  const std::vector<TxnStep> steps = txn_steps(op);
  std::map<std::string, bool> used;
  json reads = json::array();
  for (const TxnStep& step : steps)
    if (used.emplace(stored_key(step.key), false).second)
      reads.push_back({{"KV", {{"Verb", "get-tree"}, {"Key", stored_key(step.key)}}}});
  const std::string mode = options_.consistency == "default" ? "" : "?" + options_.consistency;
  const HttpResult found =
      http_.send({.method = "PUT", .path = "/v1/txn" + mode, .body = reads.dump()},
                 read_deadline(deadline, options_.read_timeout));
  if (found.fate != HttpResult::Fate::answered || found.status != 200)
    return Completion::fail(complaint_of(found));
  const json body = json::parse(found.body, nullptr, false);
  if (!body.contains("Results")) return Completion::fail(not_understood(found));

  std::map<std::string, ConsulEntry> entries;
  for (const json& result : body["Results"]) {
    auto entry = result.contains("KV") ? entry_in(result["KV"]) : std::nullopt;
    if (!entry || !used.contains(entry->first)) return Completion::fail(not_understood(found));
    entries.insert(std::move(*entry));
  }
  std::map<std::string, Value> snapshot;
  for (const TxnStep& step : steps) snapshot[step.key] = entries[stored_key(step.key)].value;
  LocalTxn local = run_locally(op, std::move(snapshot));
  if (!local.error.empty()) return Completion::fail(local.error);
  for (const auto& [key, value] : local.written) {
    entries[stored_key(key)].value = value;
    used[stored_key(key)] = true;
  }
  return commit(used, std::move(entries), std::move(local.response), deadline);
}

Completion ConsulClient::commit(const std::map<std::string, bool>& used,
                                std::map<std::string, ConsulEntry> after, Value response,
                                Deadline deadline) {
  json steps = json::array();
  bool changes = false;
  for (const auto& [key, written] : used) {
    changes = changes || written;
    const std::uint64_t index = after[key].index;
    json step{{"Verb", written      ? "cas"
                       : index == 0 ? "check-not-exists"
                                    : "check-index"},
              {"Key", key},
              {"Index", index}};
    if (written) step["Value"] = base64_encode(stored_bytes(after[key].value));
    steps.push_back({{"KV", step}});
  }
  if (!changes) return Completion::ok(std::move(response));
  const HttpResult result =
      http_.send({.method = "PUT", .path = "/v1/txn", .body = steps.dump()}, deadline);
  if (result.status == 409) return Completion::fail(changed_meanwhile);
  if (result.fate != HttpResult::Fate::answered || result.status != 200)
    return unsuccessful(result);
  const json body = json::parse(result.body, nullptr, false);
  return body.is_object() && body.contains("Results") ? Completion::ok(std::move(response))
                                                      : Completion::info(not_understood(result));
}

// Nobody renews it: it lives for its lease, and each client begins a new one long before.
std::string ConsulClient::begin_session(Deadline deadline) {
  session_.clear();
  session_asked_ = Clock::now();
  const json wanted{{"TTL", std::to_string(session_lease.count()) + "s"},
                    {"LockDelay", std::to_string(options_.lock_delay.count()) + "ns"}};
  const HttpResult result =
      http_.send({.method = "PUT", .path = "/v1/session/create", .body = wanted.dump()}, deadline);
  if (result.fate != HttpResult::Fate::answered || result.status != 200)
    return complaint_of(result);
  const json body = json::parse(result.body, nullptr, false);
  if (!body.is_object() || !body.contains("ID") || !body["ID"].is_string())
    return not_understood(result);
  session_ = body["ID"].get<std::string>();
  if (leftovers_ != nullptr)
    leftovers_->note(Leftovers::Type::session,
                     {.id = session_, .expires = Clock::now() + longest_session});
  return {};
}

// One that got the lock late cannot rely on holding it for as long as it wants to: it does not say
// that it holds it.
Completion ConsulClient::acquire(const Op& op, Deadline deadline) {
  if (session_.empty() || Clock::now() - session_asked_ > session_lease / 4.0)
    if (const std::string why = begin_session(deadline); !why.empty())
      return Completion::fail("no session: " + why);
  const HttpResult result = http_.send(
      {.method = "PUT", .path = "/v1/kv/" + consul_key(op) + "?acquire=" + session_}, deadline);
  if (result.fate != HttpResult::Fate::answered || result.status != 200)
    return unsuccessful(result);
  if (says(result, "false")) return Completion::fail("not free");
  if (!says(result, "true")) return Completion::info(not_understood(result));
  if (Clock::now() - session_asked_ > session_lease / 2.0)
    return Completion::info("granted when half of its session was over");
  if (op.f != acquire_fenced) return Completion::ok(op.value);
  const Found found = look_up(consul_key(op), "consistent", deadline);
  if (!found.entry || found.entry->session != session_)
    return Completion::info("granted, but its token is not known");
  return Completion::ok(static_cast<std::int64_t>(found.entry->index));
}

// Its failure is no news: without this client the session ends the lock anyhow.
Completion ConsulClient::release(const Op& op, Deadline deadline) {
  const HttpResult result = http_.send(
      {.method = "PUT", .path = "/v1/kv/" + consul_key(op) + "?release=" + session_}, deadline);
  const bool released =
      result.fate == HttpResult::Fate::answered && result.status == 200 && says(result, "true");
  return released ? Completion::ok(op.value)
                  : Completion::info("the session will end it: " + complaint_of(result));
}

Completion ConsulClient::passing(const std::string& service, const std::string& consistency,
                                 Deadline deadline) {
  const std::string mode = consistency == "default" ? "" : "?" + consistency;
  const HttpResult result =
      http_.send({.path = "/v1/health/checks/" + service + mode, .tell_headers = true},
                 read_deadline(deadline, options_.read_timeout));
  if (is_filtered(result)) return Completion::fail(filtered_error);
  const json checks = json::parse(result.body, nullptr, false);
  if (result.status != 200 || !checks.is_array()) return Completion::fail(complaint_of(result));
  Value::List names;
  for (const json& check : checks) {
    const std::string id = check.is_object() ? check.value("ServiceID", "") : "";
    if (!id.starts_with(service + "-")) return Completion::fail(not_understood(result));
    if (check.value("Status", "") == "passing") names.emplace_back(id.substr(service.size() + 1));
  }
  return Completion::ok(std::move(names));
}

Completion ConsulClient::tell_agent(const Op& op, const std::string& path, const Value& name,
                                    Deadline deadline) {
  const HttpResult result =
      http_.send({.method = "PUT", .path = path + op.key + "-" + name.as_text()}, deadline);
  if (result.fate == HttpResult::Fate::not_sent) return Completion::fail(result.error);
  if (result.status != 200) return Completion::info(complaint_of(result));
  const Completion seen = passing(op.key, "consistent", deadline);
  if (seen.kind != Kind::ok) return Completion::info("not seen in the catalog: " + seen.error);
  const Value::List& names = seen.value.as_list();
  const bool there = std::find(names.begin(), names.end(), name) != names.end();
  return there == (op.f == "announce")
             ? Completion::ok(op.value)
             : Completion::info(std::string("not in the catalog yet") + expected_error);
}

Completion ConsulClient::announce(const Op& op, Deadline deadline) {
  const Value::List& wanted = op.value.as_list();
  if (const std::string id = op.key + "-" + wanted.at(0).as_text(); id != instance_) {
    const json check{{"TTL", to_text(wanted.at(1)) + "s"},
                     {"DeregisterCriticalServiceAfter", "1m"}};
    const json service{{"Name", op.key}, {"ID", id}, {"Check", check}};
    if (leftovers_ != nullptr)
      leftovers_->note(Leftovers::Type::object,
                       {.id = id, .node = node_, .expires = Clock::now() + longest_service});
    const HttpResult result = http_.send(
        {.method = "PUT", .path = "/v1/agent/service/register", .body = service.dump()}, deadline);
    if (result.status != 200) return Completion::fail("not registered: " + complaint_of(result));
    instance_ = id;
  }
  return tell_agent(op, "/v1/agent/check/pass/service:", wanted.at(0), deadline);
}

Completion ConsulClient::withdraw(const Op& op, Deadline deadline) {
  return tell_agent(op, "/v1/agent/service/deregister/", op.value, deadline);
}

Completion ConsulClient::discover(const Op& op, Deadline deadline) {
  return passing(op.key, options_.consistency, deadline);
}

std::string remove_consul_leftovers(Cluster& cluster, const Node& via, Leftovers& leftovers) {
  std::map<std::string, NodeHttp> agents;
  const auto send = [&](const std::string& node, const char* method, const std::string& path) {
    NodeHttp& http =
        agents.try_emplace(node, cluster, cluster.node(node), consul_http_port).first->second;
    return http.send({.method = method, .path = path}, Leftovers::request_deadline());
  };
  const auto failure = [](const HttpResult& result) {
    return result.status == 200 ? "" : complaint_of(result);
  };
  std::string why = leftovers.remove_each(Leftovers::Type::session, [&](const auto& session) {
    return failure(send(via.name, "PUT", "/v1/session/destroy/" + session.id));
  });
  if (!why.empty()) return why;
  const std::string keys = "/v1/kv/" + consul_key({.key = leftovers.prefix()}) + "?recurse";
  if (why = failure(send(via.name, "DELETE", keys)); !why.empty()) return why;
  // Releases differ in their response to the removal of a service that is gone.
  return leftovers.remove_each(Leftovers::Type::object, [&](const auto& service) {
    if (send(service.node, "GET", "/v1/agent/service/" + service.id).status == 404)
      return std::string();
    return failure(send(service.node, "PUT", "/v1/agent/service/deregister/" + service.id));
  });
}

}  // namespace clew
