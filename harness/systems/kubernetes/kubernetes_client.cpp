#include "harness/systems/kubernetes/kubernetes_client.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "harness/error.h"
#include "harness/systems/kubernetes/kubernetes_errors.h"
#include "harness/systems/read_modify_write.h"
#include "harness/systems/stored_value.h"
#include "harness/systems/txn_parts.h"

namespace clew {
namespace {

using nlohmann::json;

constexpr std::string_view name_prefix = "clew-";
constexpr const char* register_entry = "value";  // In the data of a ConfigMap.
constexpr const char* lease_holder = "holderIdentity";
constexpr std::chrono::seconds lease_time{5};

std::string member_text(const json& object, const char* name) {
  const auto member = object.is_object() ? object.find(name) : object.end();
  return member != object.end() && member->is_string() ? member->get<std::string>() : "";
}
json member_of(const json& object, const char* name) {
  return object.is_object() ? object.value(name, json()) : json();
}

// What an answer that is no success says of itself.
struct KubernetesStatus {
  std::string reason{}, about{}, text{};
};
KubernetesStatus status_of(const HttpResult& result) {
  if (result.fate != HttpResult::Fate::answered) return {.text = result.error};
  const json body = json::parse(result.body, nullptr, false);
  if (member_text(body, "kind") != "Status")
    return {.text = "HTTP " + std::to_string(result.status) + ": " + result.body.substr(0, 200)};
  const std::string reason = member_text(body, "reason"), message = member_text(body, "message");
  return {.reason = reason,
          .about = member_text(member_of(body, "details"), "name"),
          .text = message.empty() ? reason : message.substr(0, 300)};
}

bool is_done(const HttpResult& result) {
  return result.fate == HttpResult::Fate::answered &&
         (result.status == 200 || result.status == 201);
}
bool is_refused(const HttpResult& result, std::string_view reason) {
  return result.fate == HttpResult::Fate::answered && status_of(result).reason == reason &&
         kubernetes_definitely_refused(result.status, reason);
}

// A server that does not know ConfigMaps yet says NotFound, too, but of nothing by that name.
bool is_absent(const HttpResult& result, const std::string& path) {
  return is_refused(result, "NotFound") && path.ends_with("/" + status_of(result).about);
}

// What became of a change that was not done, as far as anybody can know.
Completion not_done(const HttpResult& result) {
  const KubernetesStatus status = status_of(result);
  const bool refused = result.fate == HttpResult::Fate::not_sent ||
                       (result.fate == HttpResult::Fate::answered &&
                        kubernetes_definitely_refused(result.status, status.reason));
  return refused ? Completion::fail(status.text) : Completion::info(status.text);
}

// Nothing if it is no ConfigMap and no Lease.
std::optional<KubernetesObject> object_in(const json& body) {
  const std::string kind = member_text(body, "kind");
  KubernetesObject object{.version = member_text(member_of(body, "metadata"), "resourceVersion")};
  if ((kind != "ConfigMap" && kind != "Lease") || object.version.empty()) return std::nullopt;
  const json fields = member_of(body, kind == "Lease" ? "spec" : "data");  // Left out where empty.
  if (fields.is_object())
    for (const auto& [name, value] : fields.items())
      if (value.is_string()) object.fields[name] = value.get<std::string>();
  return object;
}

std::string text_of_object(const std::string& path, const KubernetesObject& object) {
  const bool lease = path.starts_with("/apis/coordination.k8s.io/");
  json metadata{{"name", path.substr(path.rfind('/') + 1)}};
  if (!object.version.empty()) metadata["resourceVersion"] = object.version;
  json body{{"apiVersion", lease ? "coordination.k8s.io/v1" : "v1"},
            {"kind", lease ? "Lease" : "ConfigMap"},
            {"metadata", metadata},
            {lease ? "spec" : "data", object.fields}};
  if (lease) body["spec"]["leaseDurationSeconds"] = lease_time.count();
  return body.dump();
}

// nil is no ConfigMap; one without the entry is none that a client made.
std::optional<Value> register_in(const KubernetesObject& object) {
  if (object.version.empty()) return Value();
  const auto entry = object.fields.find(register_entry);
  return entry == object.fields.end() ? std::nullopt : std::optional(observed_value(entry->second));
}

// Takes what a watch says, line by line.
class KubernetesEvents {
 public:
  // With --existing `prefix` is that of this run's keys: other runs may share the namespace.
  explicit KubernetesEvents(std::string prefix) : prefix_(std::move(prefix)) {}

  void take_line(const std::string& line) {
    const json event = json::parse(line, nullptr, false);
    const json subject = member_of(event, "object");
    const std::string type = member_text(event, "type");
    const std::string name = member_text(member_of(subject, "metadata"), "name");
    const auto object = object_in(subject);
    // Other applications may share the namespace, and their data must not reach the history.
    if (!prefix_.empty() && object && !name.starts_with(name_prefix)) return;
    if (type == "ERROR" || !object || !name.starts_with(name_prefix)) {
      trouble_ = line.substr(0, 300);
      forgotten_ = forgotten_ || member_of(subject, "code") == 410;
      return;
    }
    if (!std::string_view(name).substr(name_prefix.size()).starts_with(prefix_)) return;
    events_.emplace_back(
        Value::List{std::int64_t{std::strtoll(object->version.c_str(), nullptr, 10)},
                    name.substr(name_prefix.size()),
                    type == "DELETED" ? Value() : register_in(*object).value_or(Value("?"))});
  }
  Value::List take_events() { return std::move(events_); }
  const std::string& trouble() const { return trouble_; }
  bool forgotten() const { return forgotten_; }

 private:
  std::string prefix_;
  std::string trouble_{};
  Value::List events_{};
  bool forgotten_ = false;  // What was asked for is no longer there.
};

}  // namespace

HttpRequest kubernetes_request(const std::string& method, const std::string& path,
                               const std::string& body) {
  return {.method = method,
          .path = path,
          .body = body,
          .headers = {{"Authorization", "Bearer " + std::string(kubernetes_token)},
                      {"Content-Type", "application/json"}}};
}

HttpRequest KubernetesClient::request(const std::string& method, const std::string& path,
                                      const std::string& body) const {
  HttpRequest made = kubernetes_request(method, path, body);
  if (!in_lab_) remove_authorization(made);
  return made;
}

// Keys are made by workloads, of small letters, digits and dashes: names of objects, too.
std::string KubernetesClient::map_path(const Op& op) const {
  return maps_ + "/" + std::string(name_prefix) + op.key;
}
std::string KubernetesClient::lease_path(const Op& op) const {
  return leases_path_ + "/" + std::string(name_prefix) + op.key;
}

std::string KubernetesClient::try_create(Deadline deadline) {
  const HttpResult result =
      ask("POST", maps_ + "?dryRun=All", text_of_object(map_path({.key = "ready"}), {}), deadline);
  if (is_absent(result, "/" + options_.name_space))
    throw EnvironmentError("the cluster has no namespace '" + options_.name_space +
                           "'; create it, or choose another with --namespace");
  return is_done(result) || is_refused(result, "AlreadyExists") ? "" : status_of(result).text;
}

void KubernetesClient::note_object(const std::string& path) {
  if (leftovers_ != nullptr) leftovers_->note(Leftovers::Type::object, {.id = path});
}

std::string KubernetesClient::delete_object(const std::string& path, Deadline deadline) {
  const HttpResult result = ask("DELETE", path, "", deadline);
  return is_done(result) || is_absent(result, path) ? "" : "DELETE: " + status_of(result).text;
}

const VerbTable<KubernetesClient>& KubernetesClient::spoken() {
  static const VerbTable<KubernetesClient> table("the client of Kubernetes",
                                                 {{"read", &KubernetesClient::read},
                                                  {"write", &KubernetesClient::write},
                                                  {"cas", &KubernetesClient::cas},
                                                  {"delete", &KubernetesClient::erase},
                                                  {"txn", &KubernetesClient::txn},
                                                  {"acquire", &KubernetesClient::acquire},
                                                  {acquire_fenced, &KubernetesClient::acquire},
                                                  {"release", &KubernetesClient::release},
                                                  {"watch", &KubernetesClient::watch}},
                                                 &KubernetesClient::modify_held);
  return table;
}

std::optional<KubernetesObject> KubernetesClient::look_up(const std::string& path, bool any_version,
                                                          std::string& why, Deadline deadline) {
  const HttpResult result = ask("GET", path + (any_version ? "?resourceVersion=0" : ""), "",
                                read_deadline(deadline, options_.read_timeout));
  if (is_absent(result, path)) return KubernetesObject{};
  if (is_done(result))
    if (auto object = object_in(json::parse(result.body, nullptr, false))) return object;
  why = is_done(result) ? not_understood(result) : status_of(result).text;
  return std::nullopt;
}

Completion KubernetesClient::leave(const std::string& path, const KubernetesObject& next,
                                   Deadline deadline) {
  const bool make = next.version.empty();
  if (make) note_object(path);
  const HttpResult result =
      ask(make ? "POST" : "PUT", make ? path.substr(0, path.rfind('/')) : path,
          text_of_object(path, next), deadline);
  if (is_refused(result, "Conflict") || is_refused(result, "AlreadyExists"))
    return Completion::fail(changed_meanwhile);
  if (!is_done(result)) return not_done(result);
  const auto object = object_in(json::parse(result.body, nullptr, false));
  if (!object) return Completion::info(not_understood(result));
  Completion done = Completion::ok(object->version);
  // Who leaves what was there has changed nothing, and is told the number of the change before.
  if (object->version != next.version)
    done.revision = std::strtoll(object->version.c_str(), nullptr, 10);
  return done;
}

Completion KubernetesClient::remove(const std::string& path, const std::string& version,
                                    Deadline deadline) {
  json options{{"apiVersion", "v1"}, {"kind", "DeleteOptions"}};
  if (!version.empty()) options["preconditions"] = {{"resourceVersion", version}};
  const HttpResult result = ask("DELETE", path, options.dump(), deadline);
  if (is_refused(result, "Conflict")) return Completion::fail(changed_meanwhile);
  return is_done(result) ? Completion::ok({}) : not_done(result);
}

Completion KubernetesClient::read(const Op& op, Deadline deadline) {
  std::string why;
  const auto found = look_up(map_path(op), options_.any_version, why, deadline);
  if (!found) return Completion::fail(why);
  const auto value = register_in(*found);
  return value ? Completion::ok(*value) : Completion::fail("it has no entry 'value'");
}

Completion KubernetesClient::erase(const Op& op, Deadline deadline) {
  const std::string path = map_path(op);
  const HttpResult result = ask("DELETE", path, "", deadline);
  if (is_absent(result, path)) return Completion::ok(0);
  return is_done(result) ? Completion::ok(1) : not_done(result);
}

// PUT wants an object, and POST wants none: somebody may make it, or take it away, between the two.
Completion KubernetesClient::write(const Op& op, Deadline deadline) {
  const std::string path = map_path(op);
  if (op.value.is_nil()) {
    const Completion done = erase(op, deadline);
    return done.kind == Kind::ok ? Completion::ok(op.value) : done;
  }
  const std::string body =
      text_of_object(path, {.fields = {{register_entry, stored_bytes(op.value)}}});
  note_object(path);
  HttpResult result;
  for (const char* method : {"PUT", "POST", "PUT"}) {
    const bool put = *method == 'P' && method[1] == 'U';
    result = ask(method, put ? path : maps_, body, deadline);
    if (is_refused(result, put ? "NotFound" : "AlreadyExists")) continue;
    if (!is_done(result)) return not_done(result);
    const auto object = object_in(json::parse(result.body, nullptr, false));
    if (!object) return Completion::info(not_understood(result));
    Completion done = Completion::ok(op.value);
    done.revision = std::strtoll(object->version.c_str(), nullptr, 10);
    return done;
  }
  return not_done(result);
}

// Whoever changed the object between the two requests may have left the old value behind again:
// only what the first one showed is a compare that failed.
Completion KubernetesClient::cas(const Op& op, Deadline deadline) {
  const Value::List& values = op.value.as_list();
  const std::string path = map_path(op);
  std::string why;
  auto found = look_up(path, false, why, deadline);
  if (!found) return Completion::fail("not sent: " + why);
  if (register_in(*found) != values.at(0)) return Completion::fail(std::string(compare_failed));
  if (values.at(1).is_nil() && found->version.empty()) return Completion::ok(op.value);
  found->fields = {{register_entry, stored_bytes(values.at(1))}};
  Completion done = values.at(1).is_nil() ? remove(path, found->version, deadline)
                                          : leave(path, *found, deadline);
  if (done.kind == Kind::ok) done.value = op.value;
  return done;
}

// What shows how things are is asked as reads are; only what then changes something must hold.
Completion KubernetesClient::modify_held(const Op& op, Deadline deadline) {
  const std::string path = map_path(op);
  std::string why;
  auto found = look_up(path, options_.any_version, why, deadline);
  const auto held = found ? register_in(*found) : std::nullopt;
  if (!held) return Completion::fail("not sent: " + why);
  Modified wanted = modify(op, *held);
  if (!wanted.error.empty()) return Completion::fail(wanted.error);
  if (!wanted.next) return Completion::ok(std::move(wanted.answer));
  found->fields = {{register_entry, stored_bytes(*wanted.next)}};
  Completion done = leave(path, *found, deadline);
  if (done.kind == Kind::ok) done.value = std::move(wanted.answer);
  return done;
}

Completion KubernetesClient::txn(const Op& op, Deadline deadline) {
  const std::string path = map_path(op);
  std::string why;
  auto found = look_up(path, options_.any_version, why, deadline);
  if (!found) return Completion::fail("not sent: " + why);
  std::vector<Value> seen;
  bool changes = false;
  for (const TxnPart& part : parts_of(op)) {
    if (part.write) {
      changes = true;
      if (part.value.is_nil())
        found->fields.erase(part.key);
      else
        found->fields[part.key] = stored_bytes(part.value);
    }
    const auto entry = found->fields.find(part.key);
    seen.push_back(entry == found->fields.end() ? Value() : observed_value(entry->second));
    if (!part.write && !part.value.is_nil() && seen.back() != part.value)
      return Completion::fail(std::string(compare_failed));
  }
  Completion done = changes ? leave(path, *found, deadline) : Completion::ok({});
  if (done.kind == Kind::ok) done.value = with_values(op, seen);
  return done;
}

// One that got the lock late cannot rely on holding it for as long as it wants to: it does not say
// that it holds it.
Completion KubernetesClient::acquire(const Op& op, Deadline deadline) {
  const std::string path = lease_path(op);
  const Deadline asked = Clock::now();
  std::string why;
  auto found = look_up(path, false, why, deadline);
  if (!found) return Completion::fail("not sent: " + why);
  if (!found->fields[lease_holder].empty()) {
    Seen& seen = leases_[op.key];
    if (seen.version != found->version) seen = {.version = found->version, .since = Clock::now()};
    if (asked - seen.since <= lease_time) return Completion::fail("not free");
  }
  found->fields = {{lease_holder, "client " + std::to_string(op.process)}};
  Completion done = leave(path, *found, deadline);
  if (done.kind != Kind::ok) return done;
  if (Clock::now() - asked > lease_time / 2.0)
    return Completion::info("granted when half of its lease was over");
  held_ = {.fields = {{lease_holder, ""}}, .version = done.value.as_text()};
  return Completion::ok(op.f == acquire_fenced ? done.revision : op.value);
}

// Its failure is no news: a lease that nobody renews ends the lock anyhow.
Completion KubernetesClient::release(const Op& op, Deadline deadline) {
  const Completion done = leave(lease_path(op), held_, deadline);
  return done.kind == Kind::ok ? Completion::ok(op.value)
                               : Completion::info("the lease will end it: " + done.error);
}

// Ends with the deadline as a rule; what came until then is the answer.
Completion KubernetesClient::watch(const Op& op, Deadline deadline) {
  std::string from = op.value.is_int() ? std::to_string(op.value.as_int() - 1) : "";
  if (from.empty()) {
    const HttpResult list = ask("GET", maps_ + "?limit=1", "", deadline);
    from = member_text(member_of(json::parse(list.body, nullptr, false), "metadata"),
                       "resourceVersion");
    if (!is_done(list) || from.empty()) return Completion::fail(status_of(list).text);
  }
  KubernetesEvents told(in_lab_ ? "" : op.key);
  const HttpResult result =
      http_.stream_lines(request("GET", maps_ + "?watch=true&resourceVersion=" + from),
                         std::min(deadline, Clock::now() + left(deadline) * 9 / 10),
                         [&](const std::string& line) { told.take_line(line); });
  Value::List events = told.take_events();
  if (!events.empty()) return Completion::ok(std::move(events));
  const bool forgotten = told.forgotten() || result.status == 410;
  return Completion::fail(forgotten ? std::string(history_forgotten)
                          : !told.trouble().empty()
                              ? told.trouble()
                              : "no event arrived: " + status_of(result).text);
}

}  // namespace clew
