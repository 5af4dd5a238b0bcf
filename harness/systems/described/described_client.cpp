#include "harness/systems/described/described_client.h"

#include <algorithm>
#include <atomic>
#include <chrono>

#include "harness/error.h"
#include "harness/net/protocol_error.h"
#include "harness/records/expected_error.h"
#include "harness/records/revision.h"
#include "harness/redirect.h"
#include "harness/secrets/excerpt.h"
#include "harness/store/raw_response.h"
#include "harness/systems/described/answer.h"
#include "harness/systems/described/node_named.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"

namespace clew {
namespace {

constexpr int most_hops = 5;  // As clients of Redis have it.

// The first key after all that have this prefix. Workloads use ASCII keys.
std::string prefix_end(std::string prefix) {
  if (!prefix.empty()) ++prefix.back();
  return prefix;
}

Variables range_variables(const Op& op) {
  const auto bound = [&](const char* name) {
    const Value* found = op.value.find(name);
    return found != nullptr && found->is_text() ? found->as_text() : "";
  };
  const std::string from = bound("from"), to = bound("to");
  const Value* limit = op.value.find("limit");
  return {{"from", from},
          {"to", to},
          {"limit", limit == nullptr ? "0" : to_json(*limit)},
          {"start", op.key + from},
          {"end", to.empty() ? prefix_end(op.key) : op.key + to}};
}

// The result of an operation that found no key.
Value absent_result(const Op& op) {
  if (is_range_read(op.f)) return Value::List{};
  return op.f == "delete" || op.f == "delete-range" ? Value(0) : Value();
}

// The result of one that took effect; nothing where the response lacks it.
std::optional<Value> result_in(const StoreAnswer& answer, const Op& op, const DescribedVerb& verb) {
  if (verb.items) return answer.items(verb, op.key);
  if (verb.has_value) return answer.value(verb);
  return op.f == "delete-range" ? Value() : op.value;
}

Variables variables_of(const Op& op) {
  if (op.f == "cas" && op.value.is_list() && op.value.as_list().size() == 2)
    return {{"key", op.key},
            {"old", to_json(op.value.as_list()[0])},
            {"new", to_json(op.value.as_list()[1])}};
  return {{"key", op.key}, {"value", to_json(op.value)}};
}

std::string sent_to_nobody(const std::string& address) {
  return redirected_to_nobody + address + ", where no node of this cluster serves clients";
}

// Trials outside the history have no index, and nothing that a second attempt could hide.
bool is_recorded_mutation(const Op& op) { return op.index >= 0 && !is_read_only(op.f); }

// An empty member, such as "error": null, is only a part of the envelope.
bool reports_an_error(const Value& part) {
  if (part.is_list()) return std::ranges::any_of(part.as_list(), reports_an_error);
  if (part.is_object())
    return std::ranges::any_of(part.as_object(), [](const auto& member) {
      return !contains({"null", "false", "0", "\"\"", "[]", "{}"}, to_json(member.second)) &&
             (reports_an_error(member.first) || reports_an_error(member.second));
    });
  const std::string text = part.is_text() ? ascii_lower(part.as_text()) : "";
  return text.find("err") != text.npos || text.find("exception") != text.npos;
}

// Many servers report an error with a good status, and a file leaves those indeterminate by giving
// no rule. A response is malformed if it names no error, and has none of the members by which the
// file knows a success, or those of another operation.
bool has_wrong_shape(const Description& system, const DescribedVerb& verb,
                     const StoreAnswer& answer) {
  if (!answer.is_good() ||
      reports_an_error(answer.at(ResponsePlace("")).value_or(Value(answer.body()))))
    return false;
  const auto is_lacking = [&](const AnswerRule& rule) {
    return !rule.at.empty() && !answer.at(rule.at);
  };
  const auto is_its_success = [&](const auto& other) {
    const AnswerRule* rule = answer.match(other.second.ok);
    return rule != nullptr && (rule->names_error() || !rule->words.empty());
  };
  return answer.fits(verb.ok) || std::ranges::all_of(verb.ok, is_lacking) ||
         std::ranges::any_of(system.verbs, is_its_success);
}

RawResponse raw_response_of(const Description& system, const DescribedVerb& verb,
                            const DescribedReply& reply) {
  if (!reply.answer) return {.request = reply.request};
  const Classified by = classified(verb, *reply.answer);
  const bool is_written = by.rule != nullptr && by.rule->line != 0;
  return {.request = reply.request,
          .response = reply.answer->raw(),
          .place = system.file.filename().string() + ":" +
                   std::to_string(is_written ? by.rule->line : verb.line),
          .rule = by.rule == nullptr ? "no rule matches"
                                     : masked_excerpt(by.key + " = " + by.rule->toml()) +
                                           (is_written ? "" : " (the default)")};
}

// A store may drop a request whose client and sequence number it has seen, and an existing one
// remembers those of earlier runs.
std::int64_t new_client_id(const Description& system) {
  static std::atomic<std::int64_t> last{0};
  if (system.existing.empty()) return ++last;
  static const std::int64_t offset =
      std::chrono::system_clock::now().time_since_epoch().count() % (1 << 30);
  return offset + ++last;
}

}  // namespace

Variables with_new_session(const Description& system, Variables node) {
  node.insert({{"client", std::to_string(new_client_id(system))}, {"sequence", "1"}});
  return node;
}

Classified classified(const DescribedVerb& verb, const StoreAnswer& answer) {
  for (const auto& [key, rules] :
       {std::pair{"fail", &verb.fail}, std::pair{"refused", &verb.refused},
        std::pair{"absent", &verb.absent}, std::pair{"ok", &verb.ok}})
    if (const AnswerRule* rule = answer.match(*rules)) return {.key = key, .rule = rule};
  return {};
}

DescribedClient::DescribedClient(const Description& system, Variables options, Cluster& cluster,
                                 Node node, std::shared_ptr<RedirectState> redirects)
    : system_(system),
      cluster_(cluster),
      node_(std::move(node)),
      others_(std::move(options)),
      redirects_(std::move(redirects)) {
  others_.insert({{"node", node_.name},
                  {"address", node_.address},
                  {"client", std::to_string(new_client_id(system))}});
  const std::lock_guard lock(redirects_->mutex);
  if (const auto known = redirects_->left_for_successor.extract(node_.id))
    servers_[""] = known.mapped();
}

// Besides Node::address.
std::vector<std::string> DescribedClient::other_names(const Node& node) const {
  if (const auto* existing = dynamic_cast<const ExistingCluster*>(&cluster_))
    return existing->ip_addresses(node);
  std::vector<std::string> names;
  if (redirects_->host_names) names = redirects_->host_names(cluster_, node);
  names.push_back(node.name);
  return names;
}

// The node that clients ask there; nullptr where there is none.
DescribedConnection* DescribedClient::connection_to(const std::string& address) {
  const auto known = connections_.find(address);
  if (known != connections_.end()) return &known->second;
  const auto is_at = [&](Node node, const std::string& name) {
    node.address = name;
    return ascii_lower(system_.client_address(node)) == ascii_lower(address);
  };
  const std::span<const Node> nodes = cluster_.nodes();
  auto found = std::ranges::find_if(nodes, [&](const Node& it) { return is_at(it, it.address); });
  if (found == nodes.end())
    found = std::ranges::find_if(nodes, [&](const Node& it) {
      return std::ranges::any_of(other_names(it), std::bind_front(is_at, it));
    });
  if (found == nodes.end()) return nullptr;
  return &connections_.try_emplace(address, system_, cluster_, *found).first->second;
}

// The node that a definite refusal names as the leader; empty if it names none of the cluster.
std::string DescribedClient::hinted_leader(const DescribedReply& reply,
                                           const DescribedVerb& verb) const {
  const auto named = [&](const Value& claim) {
    if (std::string node = node_named(claim, cluster_, system_.has_fresh_ids); !node.empty())
      return node;
    std::vector<std::string> hosts;
    for (const Node& node : cluster_.nodes())
      if (std::ranges::any_of(other_names(node), std::bind_front(has_name, plain_text(claim))))
        hosts.push_back(node.name);
    return hosts.size() == 1 ? hosts.front() : "";
  };
  for (const AnswerRule& rule : verb.fail) {
    if (!rule.names_leader() || !reply.answer || !reply.answer->fits(std::vector{rule})) continue;
    if (!rule.leader_at.empty()) return named(reply.answer->at(rule.leader_at).value_or(Value()));
    if (reply.headers.contains(rule.leader_header))
      return named(reply.headers.at(rule.leader_header));
  }
  return {};
}

// Whether the operation must not be sent where its redirect leads. `reply` then has the reason.
bool DescribedClient::ends_at_redirect(const Op& op, const DescribedVerb& verb,
                                       const std::string& asked, DescribedReply& reply) {
  if (!is_recorded_mutation(op)) return false;
  const Redirect& to = *reply.redirect;
  const bool names_node = connection_to(to.address) != nullptr;
  const bool moves = names_node && !to.asking && to.address != asked;
  // Other redirects say how to send this one request, so they are of no use to the next.
  if (verb.fails_if_redirected && !(moves && (to.path.empty() || to.path == reply.path)))
    return false;
  if (moves) remember_server(op, to.address);
  if (moves && !verb.fails_if_redirected) {
    const std::lock_guard lock(redirects_->mutex);
    redirects_->left_for_successor[node_.id] = to.address;
  }
  reply.sent = !verb.fails_if_redirected;
  reply.error = names_node ? redirected_to + to.address : sent_to_nobody(to.address);
  return true;
}

std::string DescribedClient::first_address(const Op& op) const {
  if (!is_recorded_mutation(op) || servers_.empty()) return system_.client_address(node_);
  return servers_.at(servers_.contains(op.key) ? op.key : "");
}

void DescribedClient::remember_server(const Op& op, const std::string& address) {
  constexpr std::size_t most_keys = 1000;
  if (servers_.size() >= most_keys) servers_.clear();
  servers_[op.key] = servers_[""] = address;
}

DescribedReply DescribedClient::ask(const Op& op, const DescribedVerb& verb, Deadline deadline) {
  Variables own = variables_of(op);
  if (!others_.contains("sequence")) own["sequence"] = std::to_string(++sequence_);
  if (is_range_read(op.f) || op.f == "delete-range")
    for (const auto& variable : range_variables(op))
      if (!others_.contains(variable.first)) own.insert(variable);  // An option keeps its name.
  const auto explained = [&verb](const StoreAnswer& answer) {
    return classified(verb, answer).rule != nullptr;
  };
  Redirect to{.address = first_address(op)};
  for (int hops = 0; hops <= most_hops; ++hops) {
    DescribedConnection* connection = connection_to(to.address);
    if (connection == nullptr) return {.error = sent_to_nobody(to.address)};
    DescribedReply reply = connection->ask(verb.request, own, others_, deadline, to);
    reply.node = connection->node().name;
    if (reply.answer) reply.answer->set_key(op.key);
    if (const std::string leader = hinted_leader(reply, verb);
        !leader.empty() && op.f != local_read && hops < most_hops) {
      to = {.address = system_.client_address(cluster_.node(leader))};
      if (!is_recorded_mutation(op)) continue;
      remember_server(op, to.address);
      return reply;
    }
    // Its own node may know better by now.
    if (is_recorded_mutation(op) && !reply.redirect &&
        (!reply.answer || reply.answer->fits(verb.fail)))
      servers_.clear();
    if (!reply.redirect || op.f == local_read || explained(*reply.answer) ||
        ends_at_redirect(op, verb, to.address, reply))
      return reply;
    to = *std::move(reply.redirect);
  }
  return {.error = "sent on more than " + std::to_string(most_hops) + " times, at last to " +
                   to.address};
}

Completion DescribedClient::invoke(const Op& op, Deadline deadline) {
  if (op.f == "write" && op.value.is_nil() && system_.verbs.contains("delete")) {
    Completion done = perform({.index = op.index, .f = "delete", .key = op.key}, deadline);
    done.value = {};
    return done;
  }
  return perform(op, deadline);
}

Completion DescribedClient::perform(const Op& op, Deadline deadline) {
  const auto verb = system_.verbs.find(op.f);
  if (verb == system_.verbs.end())
    throw HarnessError(system_.file.string() + " does not support '" + op.f + "'");
  if (const Nanos timeout = verb->second.timeout; timeout > Nanos{0})
    deadline = is_read_only(op.f) ? read_deadline(deadline, timeout)
                                  : std::min(deadline, Clock::now() + timeout);
  reply_ = ask(op, verb->second, deadline);
  const DescribedReply& reply = reply_;
  ResponseTap::offer([&] { return raw_response_of(system_, verb->second, reply); });
  understood_ = false;
  Completion done = judge(op, verb->second, reply);
  if (op.index >= 0 && reply.sent && answered() && !understood_ &&
      has_wrong_shape(system_, verb->second, *reply.answer))
    done.error.insert(0, not_understood_error);
  if (op.index >= 0 && is_read_only(op.f) && answered() && reply.answer->fits(verb->second.fail))
    done.error += expected_error;
  if (answered()) done.served_by = reply.node;
  done.is_reusable = answered();
  if (done.kind == Kind::ok && !verb->second.revision_at.empty())
    if (const auto revision = reply.answer->number(verb->second.revision_at))
      done.revision = recorded_revision(*revision);
  return done;
}

// A read that came to nothing has had no effect: that is a failure, whatever went wrong. Of all
// else nobody knows, unless the description does.
Completion DescribedClient::judge(const Op& op, const DescribedVerb& verb,
                                  const DescribedReply& reply) {
  const auto unknown = [&](std::string why) {
    return is_read_only(op.f) ? Completion::fail(std::move(why)) : Completion::info(std::move(why));
  };
  if (!reply.sent) return Completion::fail(reply.error);
  if (!reply.answer || !reply.error.empty()) return unknown(reply.error);
  const StoreAnswer& answer = *reply.answer;
  understood_ = true;
  if (answer.fits(verb.fail)) return Completion::fail(answer.text());
  if (answer.fits(verb.refused)) return Completion::fail(std::string(compare_failed));
  if (answer.fits(verb.absent)) return Completion::ok(absent_result(op));
  if (answer.fits(verb.ok)) {
    if (std::optional<Value> value = result_in(answer, op, verb))
      return Completion::ok(std::move(*value));
    understood_ = false;
    if (verb.items) return unknown("no list of items with keys in " + answer.text());
    return unknown("no " + (verb.value_at.empty() ? "value" : verb.value_at.text) + " in " +
                   answer.text());
  }
  understood_ = false;
  for (const auto& [name, rules] :
       {std::pair{"absent", &verb.absent}, std::pair{"refused", &verb.refused},
        std::pair{"fail", &verb.fail}, std::pair{"ok", &verb.ok}})
    if (answer.lacks_only_status(*rules))
      return unknown(answer.text() + " (the rule for " + name +
                     " has no status, so it does not match this one)");
  return unknown(answer.text());
}

}  // namespace clew
