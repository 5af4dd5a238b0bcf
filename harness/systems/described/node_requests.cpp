#include "harness/systems/described/node_requests.h"

#include "harness/io/sha256.h"
#include "harness/secrets/redact.h"

namespace clew {

DescribedReply NodeRequests::send(const Node& node, const RequestTemplate& request,
                                  std::uint16_t port, std::int64_t revision,
                                  Deadline deadline) const {
  Variables others = options_;
  others.insert({{"node", node.name}, {"address", node.address}});
  DescribedReply reply =
      DescribedConnection(system_, cluster_, node, port)
          .ask(request, {{"revision", std::to_string(revision)}}, others, deadline);
  if (!reply.answer) return {.error = reply.error.empty() ? "no response" : redacted(reply.error)};
  if (!reply.answer->is_good()) return {.error = reply.answer->text()};
  return reply;
}

MemberState NodeRequests::state(const Node& node, std::int64_t revision, Deadline deadline) const {
  if (!system_.state) return {.error = "the TOML file has no [state]"};
  const StateRequest& what = *system_.state;
  const DescribedReply reply = send(node, what.request, what.port, revision, deadline);
  if (!reply.answer) return {.error = reply.error};
  const StoreAnswer& answer = *reply.answer;
  const std::optional<Value> held = answer.at(what.hash_at);
  if (!held && !what.hash_at.empty())
    return {.error = "no " + what.hash_at + " in " + answer.text()};
  MemberState state{.digest = sha256(held ? canonical_json(*held) : answer.body())};
  if (!what.compacted_at.empty()) state.compacted = answer.number(what.compacted_at).value_or(0);
  if (what.revision_at.empty()) return state;
  const std::optional<std::int64_t> current = answer.number(what.revision_at);
  if (!current) return {.error = "no number at " + what.revision_at + " in " + answer.text()};
  const bool past = revision != 0 && what.request.uses("revision");
  if (past && *current < revision)
    return {.error = "it has not reached revision " + std::to_string(revision)};
  state.revision = past ? revision : *current;
  return state;
}

Upkeep NodeRequests::upkeep(const Node& node, const RequestTemplate& request, std::int64_t keep,
                            Deadline deadline) const {
  std::int64_t revision = 0;
  if (request.uses("revision")) {
    const MemberState current = state(node, 0, deadline);
    if (!current.error.empty()) return {.error = current.error};
    revision = current.revision - keep;
    if (revision < 1) return {.error = "there is nothing to compact yet"};
  }
  const DescribedReply reply = send(node, request, 0, revision, deadline);
  if (!reply.answer) return {.error = reply.error};
  return {.told = "the request was accepted" +
                  (revision == 0 ? "" : " for revision " + std::to_string(revision))};
}

}  // namespace clew
