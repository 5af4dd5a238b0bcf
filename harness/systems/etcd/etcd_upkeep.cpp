#include "harness/systems/etcd/etcd_upkeep.h"

#include <cstdlib>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>

#include "harness/io/base64.h"
#include "harness/systems/etcd/etcd_client.h"
#include "harness/systems/node_http.h"

namespace clew {
namespace {

using nlohmann::json;

constexpr std::string_view forgotten = "required revision has been compacted";

struct EtcdReply {
  json body{};
  std::string error{};  // Empty: it was accepted.
};

EtcdReply ask_for(Cluster& cluster, const Node& node, const std::string& path, const json& question,
                  Deadline deadline) {
  const HttpResult result =
      ask_once(cluster, node, etcd_client_port, json_post(path, question.dump()), deadline);
  if (result.fate != HttpResult::Fate::answered) return {.error = result.error};
  EtcdReply reply{.body = json::parse(result.body, nullptr, false)};
  if (!reply.body.is_object()) return {.error = not_understood(result)};
  if (result.status == 200) return reply;
  reply.error = reply.body.value("error", reply.body.value("message", ""));
  if (reply.error.empty()) reply.error = "HTTP " + std::to_string(result.status);
  return reply;
}

// 64-bit numbers come as strings.
std::int64_t whole_number_in(const json& object, const char* name) {
  const auto member = object.find(name);
  return member == object.end() || !member->is_string()
             ? 0
             : std::strtoll(member->get_ref<const std::string&>().c_str(), nullptr, 10);
}

EtcdReply status_of(Cluster& cluster, const Node& node, Deadline deadline) {
  EtcdReply reply = ask_for(cluster, node, "/v3/maintenance/status", json::object(), deadline);
  if (reply.error.empty() && !reply.body.contains("header")) reply.error = "it reports no revision";
  return reply;
}

// The last revision up to `revision` that wrote a register, and so deleted nothing; `revision`
// itself if there are no registers. Nothing if the node does not say.
std::optional<std::int64_t> last_register_write(Cluster& cluster, const Node& node,
                                                std::int64_t revision, Deadline deadline) {
  const EtcdReply last = ask_for(cluster, node, "/v3/kv/range",
                                 {{"key", base64_encode("clew/k")},
                                  {"range_end", base64_encode("clew/l")},
                                  {"revision", std::to_string(revision)},
                                  {"sort_order", "DESCEND"},
                                  {"sort_target", "MOD"},
                                  {"limit", 1},
                                  {"keys_only", true},
                                  {"serializable", true}},
                                 deadline);
  if (last.error.find(forgotten) != std::string::npos) return revision;
  if (!last.error.empty()) return std::nullopt;
  const json kvs = last.body.value("kvs", json::array());
  return kvs.is_array() && !kvs.empty() ? whole_number_in(kvs.front(), "mod_revision") : revision;
}

std::string kib(std::int64_t bytes) { return std::to_string(bytes / 1024) + " KiB"; }

}  // namespace

// What is forgotten can be read no more: that is the proof.
Upkeep compact_etcd(Cluster& cluster, const Node& via, std::int64_t keep, Deadline deadline,
                    bool avoid_deletes) {
  const EtcdReply status = status_of(cluster, via, deadline);
  if (!status.error.empty()) return {.error = status.error};
  std::int64_t revision = whole_number_in(status.body.at("header"), "revision") - keep;
  if (avoid_deletes && revision >= 2) {
    const auto put = last_register_write(cluster, via, revision, deadline);
    if (!put) return {.error = "found no revision without a delete"};
    revision = *put;
  }
  if (revision < 2) return {.error = "there is nothing to compact yet"};
  const EtcdReply order = ask_for(cluster, via, "/v3/kv/compaction",
                                  {{"revision", std::to_string(revision)}}, deadline);
  // Somebody else may have come further meanwhile.
  if (!order.error.empty() && order.error.find(forgotten) == std::string::npos)
    return {.error = order.error};
  const EtcdReply old = ask_for(
      cluster, via, "/v3/kv/range",
      {{"key", "Y2xldw=="}, {"revision", std::to_string(revision - 1)}, {"serializable", true}},
      deadline);
  if (old.error.find(forgotten) == std::string::npos)
    return {.error = "revision " + std::to_string(revision - 1) +
                     (old.error.empty() ? " can still be read" : ": " + old.error)};
  return {.told = "what was before revision " + std::to_string(revision) + " is compacted"};
}

Upkeep defragment_etcd(Cluster& cluster, const Node& node, Deadline deadline) {
  const EtcdReply before = status_of(cluster, node, deadline);
  if (!before.error.empty()) return {.error = before.error};
  const Deadline begun = Clock::now();
  const EtcdReply done =
      ask_for(cluster, node, "/v3/maintenance/defragment", json::object(), deadline);
  if (!done.error.empty()) return {.error = done.error};
  const Nanos took = Clock::now() - begun;
  const EtcdReply after = status_of(cluster, node, deadline);
  return {.told = "its file had " + kib(whole_number_in(before.body, "dbSize")) + ", and has " +
                  (after.error.empty() ? kib(whole_number_in(after.body, "dbSize")) : "?") +
                  " after " + format_duration(took)};
}

}  // namespace clew
