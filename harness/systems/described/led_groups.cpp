// LedSystem asks for the groups of a system that has several.

#include <algorithm>

#include "harness/systems/described/led_system.h"
#include "harness/systems/described/node_named.h"
#include "harness/systems/leftovers.h"
#include "harness/util/nearest.h"

namespace clew {
namespace {

constexpr std::size_t most_key_groups = 1000, longest_group_name = 200;

// Empty for what cannot be a name.
std::string group_name(const std::optional<Value>& found) {
  if (!found || !(found->is_text() || found->is_int())) return {};
  return plain_text(*found).substr(0, longest_group_name);
}

}  // namespace

std::optional<std::vector<std::string>> LedSystem::group_names() const {
  if (!has_groups() || what().groups->lists_all()) return std::nullopt;
  const std::lock_guard lock(mutex_);
  return what().groups->are_keys ? key_groups_ : what().groups->names;
}

std::optional<std::vector<GroupStatus>> LedSystem::groups(Cluster& cluster, const Node& node,
                                                          GroupNames wanted, Deadline deadline) {
  if (!has_groups()) return HasPrimary::groups(cluster, node, wanted, deadline);
  if (what().groups->lists_all()) return listed_groups(cluster, node, wanted, deadline);
  const NodeRequests requests = requests_to(cluster, node);
  Response response{cluster, node};
  std::vector<GroupStatus> found;
  bool has_responded = wanted.empty();
  for (const std::string& name : wanted) {
    const auto answer = ask_status(requests, what().leader->request, {{"group", name}}, deadline);
    if (!answer) break;
    if (auto status = group_in(response, *answer, name)) found.push_back(*std::move(status));
    // A node without a replica may not know the group.
    has_responded =
        has_responded || !found.empty() || answer->is_good() || answer->status() / 100 == 4;
  }
  return has_responded ? std::optional(found) : std::nullopt;
}

std::optional<std::vector<GroupStatus>> LedSystem::listed_groups(Cluster& cluster, const Node& node,
                                                                 GroupNames wanted,
                                                                 Deadline deadline) {
  const GroupsQuestion& question = *what().groups;
  const auto answer = ask_status(requests_to(cluster, node), what().leader->request, {}, deadline);
  if (!answer || !answer->is_good()) return std::nullopt;
  Response response{cluster, node};
  learn_id(response, *answer);
  std::vector<GroupStatus> found;
  const auto add = [&](const Value& value, const std::string& member) {
    const std::string name =
        question.name_at.empty() ? member : group_name(value_at(value, question.name_at.text));
    if (name.empty() || (!wanted.empty() && std::ranges::count(wanted, name) == 0)) return;
    if (auto status = group_in(response, StoreAnswer::entry(value), name))
      found.push_back(*std::move(status));
  };
  const Value entries = answer->list_at(question.each_at).value_or(Value());
  if (entries.is_list())
    for (const Value& entry : entries.as_list()) add(entry, "");
  if (entries.is_object())
    for (const auto& [name, entry] : entries.as_object()) add(entry, name);
  return found;
}

std::optional<GroupStatus> LedSystem::group_in(Response& response, const StoreAnswer& answer,
                                               const std::string& name) {
  const std::optional<Leadership> claim = leadership_in(response, answer, name);
  if (!claim) return std::nullopt;
  GroupStatus status{.name = name, .leadership = *claim};
  const ResponsePlace& place = what().groups->replicas_at;
  const Value replicas = place.empty() ? Value() : answer.list_at(place).value_or(Value());
  if (replicas.is_list())
    for (const Value& id : replicas.as_list())
      status.replicas.push_back(node_with_id(response, id));
  if (replicas.is_object())
    for (const auto& [id, entry] : replicas.as_object())
      status.replicas.push_back(node_with_id(response, id));
  std::ranges::sort(status.replicas);
  return status;
}

std::optional<std::string> LedSystem::group_of(Cluster& cluster, const Node& via,
                                               const std::string& key, Deadline deadline) {
  if (!has_groups()) return "";
  const GroupsQuestion& question = *what().groups;
  const Leftovers* fresh = leftovers_of(cluster);
  const std::string stored = fresh == nullptr ? key : fresh->prefix() + key;
  if (question.key_request) {
    // Even an error may name the group.
    const auto answer =
        ask_status(requests_to(cluster, via), *question.key_request, {{"key", stored}}, deadline);
    const bool may_name_it = answer && (answer->is_good() || !question.key_group_at.empty());
    const std::string name = may_name_it ? group_name(answer->at(question.key_group_at)) : "";
    return name.empty() ? std::nullopt : std::optional(name);
  }
  const std::lock_guard lock(mutex_);
  if (question.are_keys && key_groups_.size() < most_key_groups && !contains(key_groups_, stored))
    key_groups_.push_back(stored);
  return contains(question.are_keys ? key_groups_ : question.names, stored) ? stored : "";
}

}  // namespace clew
