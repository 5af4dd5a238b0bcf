#include "harness/systems/described/group_sections.h"

#include <set>

#include "harness/systems/described/described_verb.h"
#include "harness/systems/described/node_sections.h"
#include "harness/util/nearest.h"

namespace clew {
namespace {

void read_group_names(GroupsQuestion& groups, const TomlSection& leader, const toml::node& node) {
  groups.are_keys = node.value_exact<std::string>() == "keys";
  if (groups.are_keys) return;
  const char* usage =
      R"(groups must be names without spaces, such as ["shard0", "shard1"], or "keys")";
  if (!node.is_array() || node.as_array()->empty()) leader.fail(node, usage);
  std::set<std::string> seen;
  for (const toml::node& each : *node.as_array()) {
    const auto number = each.value_exact<std::int64_t>();
    const std::string name = number ? std::to_string(*number) : each.value_or(std::string());
    if (name.empty() || name.find(' ') != std::string::npos) leader.fail(each, usage);
    if (!seen.insert(name).second) leader.fail(each, "groups has " + name + " twice");
    groups.names.push_back(name);
  }
}

void read_key_request(GroupsQuestion& groups, const Description& system, const TomlSection& key) {
  if (groups.are_keys) key.fail(R"(does not go with groups = "keys": remove one)");
  groups.key_request = node_request_in(system, key, {"group"}, {"key"});
  groups.key_group_at = optional_place_in(key, "group");
  if (!groups.key_request->uses("key")) key.fail("must name a key: write {key} in its request");
}

}  // namespace

std::optional<GroupsQuestion> groups_in(const Description& system, const TomlSection& leader,
                                        const RequestTemplate& request) {
  const toml::node *names = leader.find("groups"), *each = leader.find("each");
  if (names == nullptr && each == nullptr) {
    for (const char* key : {"group", "replicas", "key"})
      if (const toml::node* node = leader.find(key))
        leader.fail(*node, std::string(key) + " is for a system with groups: add groups, or each");
    return std::nullopt;
  }
  if (names != nullptr && each != nullptr)
    leader.fail(*each, "each does not go with groups: remove one");
  const bool is_whole_body = each != nullptr && each->value_exact<std::string>() == "";
  GroupsQuestion groups{
      .each_at = is_whole_body ? ResponsePlace() : optional_place_in(leader, "each"),
      .name_at = optional_place_in(leader, "group"),
      .replicas_at = optional_place_in(leader, "replicas")};
  if (names != nullptr) {
    read_group_names(groups, leader, *names);
    if (contains(system.node_variables(), "group"))
      leader.fail(*names, "{group} is a variable already: give that one another name");
    if (!request.uses("group"))
      leader.fail("has groups, so its request must name one: write {group} in it");
    if (const toml::node* node = leader.find("group"))
      leader.fail(*node, "group is for the entries of each; with groups, remove it");
  }
  for (const TomlSection& key : leader.sections("key")) read_key_request(groups, system, key);
  return groups;
}

}  // namespace clew
