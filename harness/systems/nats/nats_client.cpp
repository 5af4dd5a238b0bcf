#include "harness/systems/nats/nats_client.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "harness/io/base64.h"
#include "harness/records/expected_error.h"
#include "harness/rng.h"
#include "harness/systems/nats/nats_errors.h"
#include "harness/systems/stored_value.h"

namespace clew {
namespace {

using nlohmann::json;
using Fate = NatsResult::Fate;

constexpr std::string_view deleted = "KV-Operation: DEL\r\n";
constexpr const char* read_mark = ".-read-";  // The keys that quorum reads write.
constexpr int not_found = 10037;              // JSNoMessageFoundErr
constexpr int most_tries = 5;

std::string unchanged_since(std::uint64_t revision, const std::string& subject = {}) {
  std::string lines = "Nats-Expected-Last-Subject-Sequence: " + std::to_string(revision) + "\r\n";
  if (!subject.empty()) lines += "Nats-Expected-Last-Subject-Sequence-Subject: " + subject + "\r\n";
  return lines;
}

// The number of the error that JetStream answered; 0: none.
int error_code(const json& answer) {
  const auto error = answer.find("error");
  return error == answer.end() || !error->is_object() ? 0 : error->value("err_code", -1);
}

std::string complaint(const NatsResult& result) {
  if (result.fate != Fate::answered) return result.error;
  if (result.answer.status() == 503) return "no server responds for the bucket";
  return result.answer.text.empty() ? result.answer.header.substr(0, 100)
                                    : result.answer.text.substr(0, 300);
}

}  // namespace

const std::string& NatsClientOptions::bucket_of(const std::string& key) const {
  return buckets[buckets.size() == 1 ? 0 : Rng::stream(0, key).below(buckets.size())];
}

NatsBucket make_nats_bucket(Cluster& cluster, const Node& node, const std::string& bucket,
                            std::size_t replicas, Deadline deadline) {
  const json wanted{{"name", "KV_" + bucket},
                    {"subjects", {"$KV." + bucket + ".>"}},
                    {"retention", "limits"},
                    {"storage", "file"},
                    {"discard", "new"},
                    {"num_replicas", replicas},
                    {"max_msgs_per_subject", 1},
                    {"max_consumers", -1},
                    {"max_msgs", -1},
                    {"max_bytes", -1},
                    {"max_msg_size", -1},
                    {"deny_delete", true},
                    {"allow_rollup_hdrs", true},
                    {"allow_direct", true}};
  const NatsResult result =
      NatsClient(cluster, node, {})
          .ask("$JS.API.STREAM.CREATE.KV_" + bucket, "", wanted.dump(), deadline);
  const json answer = json::parse(result.answer.text, nullptr, false);
  const bool made = answer.is_object() && answer.contains("config") && error_code(answer) == 0;
  if (!made) return {.error = complaint(result)};
  return {.raft_group = answer.value("/cluster/raft_group"_json_pointer, "")};
}

std::string move_nats_leader(Cluster& cluster, const std::string& bucket, const Node& via,
                             const Node& to, Deadline deadline) {
  json request;
  request["placement"]["preferred"] = to.name;
  const NatsResult result =
      NatsClient(cluster, via, {})
          .ask("$JS.API.STREAM.LEADER.STEPDOWN.KV_" + bucket, "", request.dump(), deadline);
  const json response = json::parse(result.answer.text, nullptr, false);
  return response.is_object() && error_code(response) == 0 ? "" : complaint(result);
}

const VerbTable<NatsClient>& NatsClient::spoken() {
  static const VerbTable<NatsClient> table(
      "NATS' client",
      {{"read", &NatsClient::read}, {"write", &NatsClient::write}, {"cas", &NatsClient::cas}});
  return table;
}

// A connection that turns out to be closed before a byte was sent is replaced once.
NatsResult NatsClient::ask(std::string_view subject, std::string_view header, std::string_view text,
                           Deadline deadline) {
  NatsResult result = connection_.ask(subject, header, text, deadline);
  if (result.fate != Fate::not_sent) return result;
  Fd socket = cluster_.dial(node_, nats_port, deadline, result.error);
  if (!socket) return result;
  try {
    connection_ = NatsConnection(std::move(socket), deadline);
  } catch (const ByteStream::Broken& broken) { return {.error = broken.why}; }
  return connection_.ask(subject, header, text, deadline);
}

std::string NatsClient::subject_of(const Op& op) const {
  return "$KV." + options_.bucket_of(op.key) + "." + op.key;
}

NatsClient::Found NatsClient::look_up(const Op& op, NatsReads reads, Deadline deadline) {
  const std::string subject = subject_of(op), stream = "KV_" + options_.bucket_of(op.key);
  if (reads == NatsReads::any) {
    const NatsResult result = ask("$JS.API.DIRECT.GET." + stream + "." + subject, "", "", deadline);
    const NatsAnswer& answer = result.answer;
    if (result.fate == Fate::answered && answer.status() == 404) return {};
    const std::uint64_t revision =
        std::strtoull(answer.field("Nats-Sequence").c_str(), nullptr, 10);
    if (revision == 0) return {.error = complaint(result)};
    if (!answer.field("KV-Operation").empty()) return {.revision = revision};
    return {.value = observed_value(answer.text), .revision = revision};
  }
  const NatsResult result =
      ask("$JS.API.STREAM.MSG.GET." + stream, "", json{{"last_by_subj", subject}}.dump(), deadline);
  const json answer = json::parse(result.answer.text, nullptr, false);
  if (!answer.is_object()) return {.error = complaint(result)};
  if (error_code(answer) == not_found) return {};
  const json message = answer.value("message", json());
  if (!message.is_object() || message.value("subject", "") != subject)
    return {.error = complaint(result)};
  Found found{.revision = message.value("seq", std::uint64_t{0})};
  const auto header = base64_decode(message.value("hdrs", ""));
  const auto bytes = base64_decode(message.value("data", ""));
  if (found.revision == 0 || !header || !bytes) return {.error = complaint(result)};
  if (header->find(deleted) == std::string::npos) found.value = observed_value(*bytes);
  return found;
}

Completion NatsClient::put(const std::string& subject, const Value& value,
                           const std::string& condition, Deadline deadline) {
  const bool gone = value.is_nil();
  const NatsResult result = ask(subject, condition + std::string(gone ? deleted : ""),
                                gone ? "" : stored_bytes(value), deadline);
  if (result.fate == Fate::lost) return Completion::info(result.error);
  // Nobody listens for changes of the bucket: nobody got this one.
  if (result.fate == Fate::not_sent || result.answer.status() == 503)
    return Completion::fail(complaint(result));
  const json answer = json::parse(result.answer.text, nullptr, false);
  if (!answer.is_object()) return Completion::info(complaint(result));
  if (const int code = error_code(answer); code != 0)
    return nats_definitely_refused(code) ? Completion::fail(complaint(result))
                                         : Completion::info(complaint(result));
  Completion done = Completion::ok(value);
  const auto sequence = answer.value("seq", std::int64_t{0});
  if (options_.buckets.size() == 1) done.revision = sequence;  // Each bucket counts by itself.
  return sequence > 0 ? done : Completion::info(complaint(result));
}

// A leader that was replaced answers, but gets no majority to write a mark behind what it told.
// Where somebody changes the key meanwhile, the read begins anew.
Completion NatsClient::read(const Op& op, Deadline deadline) {
  const Deadline patience = read_deadline(deadline, options_.read_timeout);
  std::string why;
  for (int tries = 0; tries < most_tries && left(patience) > Nanos{0}; ++tries) {
    const Found found = look_up(op, options_.reads, patience);
    if (!found.error.empty()) return Completion::fail(found.error);
    if (options_.reads != NatsReads::quorum) return Completion::ok(found.value);
    Completion mark =
        put("$KV." + options_.bucket_of(op.key) + read_mark + std::to_string(node_.id), Value(1),
            unchanged_since(found.revision, subject_of(op)), patience);
    if (mark.kind == Kind::ok) {
      mark.value = found.value;
      return mark;
    }
    why = mark.error;
    if (mark.kind == Kind::info) break;
    why += expected_error;  // A write has come between.
  }
  return Completion::fail("not confirmed: " + why);
}

Completion NatsClient::write(const Op& op, Deadline deadline) {
  return put(subject_of(op), op.value, "", deadline);
}

// The leader may have told the past, so a compare that fails shows nothing; the put looks again.
Completion NatsClient::cas(const Op& op, Deadline deadline) {
  const Value::List& values = op.value.as_list();
  const Found found = look_up(op, NatsReads::leader, deadline);
  if (!found.error.empty()) return Completion::fail("not sent: " + found.error);
  if (found.value != values.at(0))
    return Completion::fail("the leader held something else, now or before");
  Completion done = put(subject_of(op), values.at(1), unchanged_since(found.revision), deadline);
  if (done.kind == Kind::ok) done.value = op.value;
  return done;
}

}  // namespace clew
