#include "harness/systems/described/node_sections.h"

#include <utility>

#include "harness/regex.h"
#include "harness/roles.h"
#include "harness/systems/described/container_sections.h"
#include "harness/systems/described/described_verb.h"
#include "harness/systems/described/group_sections.h"
#include "harness/systems/described/role_sections.h"
#include "harness/util/text.h"

namespace clew {
namespace {

LeaderQuestion leader_in(const Description& out, const TomlSection& section) {
  LeaderQuestion question{
      .request = node_request_in(
          out, section,
          {"leader", "me", "term", "role", "groups", "each", "group", "replicas", "key"},
          section.find("groups") == nullptr ? std::vector<std::string>{}
                                            : std::vector<std::string>{"group"}),
      .term_at = optional_place_in(section, "term"),
      .me_at = optional_place_in(section, "me")};
  const toml::node* leader = section.find("leader");
  if (leader != nullptr && !leader->is_string() && !is_regex(*leader))
    question.leads = rules_in(section, "leader", question.request.is_redis());
  else
    question.leader_at = optional_place_in(section, "leader");
  if (leader == nullptr)
    section.fail(
        "needs leader: its place in the response, such as leader = \"/leader\", or "
        "how to recognize a leader, such as leader = { at = \"/state\", is = \"Leader\" }");
  return question;
}

// Each role may have a [[leader]]. One without a role is that of the clients, or behind their
// proxy.
void read_leaders(Description& out, const TomlSection& root) {
  std::vector<NodeRole>& roles = out.facts.roles;
  const NodeRole* unnamed = leading_role(roles);
  const NodeRole* grouped = nullptr;
  for (const TomlSection& section : root.sections("leader")) {
    const std::string name = role_in(out, section);
    out.leader = leader_in(out, section);
    if (auto groups = groups_in(out, section, out.leader->request)) {
      if (out.groups) section.fail("is the second with groups; only one role may have them");
      out.groups = std::move(groups);
      grouped = name.empty() ? unnamed : role_named(roles, name);
    }
    for (NodeRole& role : roles) {
      if (name.empty() ? &role != unnamed : role.name != name) continue;
      if (role.is_sidecar) section.fail("is for a role of the store, and not for a sidecar");
      if (std::exchange(role.has_leader, true))
        section.fail("is the second of the role " + role.name + ": give each its own role");
      out.role_leaders[role.name] = *out.leader;
      out.lines["leader@" + role.name] = section.line();
    }
  }
  if (out.groups && grouped != leading_role(roles))
    root.fail(*root.find("leader"), "only the role " + leading_role(roles)->name +
                                        ", whose leader is the system's, may have groups");
  if (!out.role_leaders.empty())
    out.leader = out.role_leaders.extract(leading_role(roles)->name).mapped();
}

JoinOrder join_order_in(const TomlSection& section) {
  const std::vector<std::string> names(join_order_names.begin(), join_order_names.end());
  const std::string name = section.text("join", names.front());
  if (!contains(names, name))
    section.fail(*section.find("join"), unknown_name("value of join", name, names));
  return static_cast<JoinOrder>(std::ranges::find(names, name) - names.begin());
}

MembersQuestion members_in(const Description& system, const TomlSection& section) {
  if (!system.leader)
    section.fail("needs [leader], too: the member list is requested from the leader");
  MembersQuestion question{
      .list = node_request_in(system, section,
                              {"each", "id", "node", "learner", "started", "voters", "join",
                               "joining", "add", "add-learner", "promote", "remove", "transfer"}),
      .each_at = optional_place_in(section, "each"),
      .voters_at = optional_place_in(section, "voters"),
      .id_at = optional_pointer_in(section, "id"),
      .node_at = optional_pointer_in(section, "node"),
      .learner_at = optional_pointer_in(section, "learner"),
      .started_at = optional_pointer_in(section, "started"),
      .join = join_order_in(section),
      .joining = section.text("joining")};
  if (question.id_at.empty() != question.node_at.empty())
    section.fail(
        "needs id and node: where each member has them, such as id = \"/id\" and node = "
        "\"/address\"; for a plain list of ids, leave both out");
  for (const std::string change : {"add", "add-learner", "promote", "remove", "transfer"})
    for (const TomlSection& inner : section.sections(change))
      question.changes[change] = node_request_in(system, inner, {}, {"via"});
  return question;
}

StartStep::On setup_nodes_in(const TomlSection& section) {
  const toml::node* node = section.find("on");
  if (node == nullptr)
    return section.flag("each-node") || section.flag("each-start") ? StartStep::On::all
                                                                   : StartStep::On::first;
  if (section.find("each-node") != nullptr)
    section.fail(*node, "on does not go with each-node: remove one");
  const std::vector<std::string> names{"first", "any", "others", "all"};
  const std::string name = section.text("on");
  if (!contains(names, name)) section.fail(*node, unknown_name("value of on", name, names));
  return static_cast<StartStep::On>(std::ranges::find(names, name) - names.begin());
}

StartStep start_step_in(const Description& system, const TomlSection& section, bool is_setup) {
  if (!system.existing.empty())
    section.fail("is for servers that clew starts: remove it, or existing");
  StartStep step{.name = section.name(),
                 .on = is_setup ? setup_nodes_in(section) : StartStep::On::all,
                 .via_first = section.flag("via-first"),
                 .line = section.line(),
                 .is_setup = is_setup,
                 .role = role_in(system, section),
                 .follows_each_start = section.flag("each-start")};
  if (!is_setup && section.find("log") != nullptr) {
    section.need_known({"log", "role"});
    step.log = section.text("log");
    if (step.log.empty()) section.fail("has an empty log, which matches every line");
    (void)Regex(step.log, system.place(step.line));
    return step;
  }
  step.request =
      is_setup
          ? node_request_in(system, section,
                            {"ok", "on", "via-first", "each-node", "role", "each-start", "keep"})
          : node_request_in(system, section, {"ok", "log", "role"});
  if (step.via_first && step.on != StartStep::On::others && step.on != StartStep::On::all)
    section.fail(*section.find("via-first"), R"(via-first needs on = "others" or on = "all")");
  if (step.follows_each_start && step.on == StartStep::On::any)
    section.fail(*section.find("on"), "each-start is for the node that has started: remove on");
  step.ok = rules_in(section, "ok", step.request.is_redis());
  for (const auto& [name, node] : section.members("keep"))
    step.keep.emplace_back(name, place_in(section, *node, name));
  if (!step.keep.empty() && (step.follows_each_start || step.on == StartStep::On::all ||
                             step.on == StartStep::On::others))
    section.fail(*section.find("keep"),
                 R"(keep is for a step that runs once, on "first" or "any")");
  return step;
}

DescribedVariable listed_variable_in(const Description& system, const TomlSection& section,
                                     const std::string& name) {
  section.need_known({"each", "role"});
  DescribedVariable variable{.name = name,
                             .each = words_in(section, "each", system.node_variables()),
                             .role = role_in(system, section)};
  const NodeRole* role = role_named(system.facts.roles, variable.role);
  if (role == nullptr) section.fail("has each, which needs the role whose nodes get those values");
  if (variable.each.size() != role->count)
    section.fail("needs one value for each of the " + std::to_string(role->count) + " nodes of " +
                 role->name);
  return variable;
}

void need_new_variable(const Description& system, const TomlSection& root, const toml::node& node,
                       const std::string& name, const std::vector<std::string>& taken = {}) {
  if (Template("{" + name + "}").names() != std::vector{name})
    root.fail(node,
              "a variable's name begins with a letter, and has letters, digits and '-', not '" +
                  name + "'");
  if (contains(system.node_variables(), name) || contains(taken, name) ||
      contains({"key", "id", "via", "pid", "revision"}, name))
    root.fail(node, "{" + name + "} is a variable already: give this one another name");
}

}  // namespace

RequestTemplate node_request_in(const Description& system, const TomlSection& section,
                                std::vector<std::string> keys,
                                const std::vector<std::string>& variables) {
  keys.insert(keys.end(), {"request", "redis", "headers", "body", "command", "operation", "value",
                           "port", "inside"});
  section.need_known(with_image_keys(section, keys));
  std::vector<std::string> known = system.node_variables();
  known.insert(known.end(), variables.begin(), variables.end());
  const auto refuse = [&](const std::string& kind, std::initializer_list<const char*> others) {
    for (const char* other : others)
      if (const toml::node* node = section.find(other))
        section.fail(*node, other + (" does not go with " + kind) + ": remove one");
  };
  const toml::node* inside = section.find("inside");
  if (inside != nullptr && section.find("command") == nullptr)
    section.fail(*inside, "inside needs a command to run there");
  if (section.find("command") != nullptr || section.find("image") != nullptr) {
    refuse("command", {"request", "redis", "headers", "body", "operation", "value", "port"});
    RequestTemplate request{.command = words_in(section, "command", known),
                            .container = container_in(system, section, known)};
    if (inside == nullptr || inside->value_exact<bool>() == false) return request;
    refuse("inside", {"image"});
    request.inside = inside->is_boolean() ? "" : section.text("inside");
    request.line = static_cast<int>(inside->source().begin.line);
    return request;
  }
  if (section.find("operation") == nullptr) {
    refuse("a request", {"value"});
    RequestTemplate request = request_in(section, known);
    request.port = section.port("port");
    return request;
  }
  refuse("operation", {"request", "redis", "headers", "body", "port"});
  RequestTemplate request{.operation = section.text("operation")};
  if (!system.has_client_program() || request.operation.empty())
    section.fail(*section.find("operation"),
                 "operation must name one of a client program, which [client] starts by command");
  if (const toml::node* value = section.find("value"))
    request.body = section.filled(*value, "value", known);
  return request;
}

void read_kept_names(Description& out, const TomlSection& root, std::vector<std::string> taken) {
  taken.insert(taken.end(), {"client", "sequence", "from", "to", "limit", "start", "end"});
  for (const TomlSection& section : root.sections("setup"))
    for (const auto& [name, node] : section.members("keep")) {
      need_new_variable(out, root, *node, name, taken);
      out.kept.push_back(name);
    }
}

void read_variables(Description& out, const TomlSection& root) {
  for (const auto& [name, node] : root.members("variables")) {
    const std::vector<std::string> known = out.node_variables();
    need_new_variable(out, root, *node, name);
    if (!node->is_table())
      root.fail(*node, "write a variable as " + name +
                           R"( = { first = "--bootstrap", others = "--join={first}" })");
    const TomlSection section = root.part("the variable " + name, *node->as_table());
    if (section.find("each") != nullptr) {
      out.variables.push_back(listed_variable_in(out, section, name));
      continue;
    }
    section.need_known({"first", "others", "each"});
    const auto text = [&](const std::string& key) {
      const toml::node* written = section.find(key);
      return written == nullptr ? Template() : section.filled(*written, key, known);
    };
    out.variables.push_back({.name = name, .first = text("first"), .others = text("others")});
  }
}

void read_node_sections(Description& out, const TomlSection& root) {
  out.starts_in_order = root.flag("start-in-order");
  if (out.starts_in_order && !out.existing.empty())
    root.fail(*root.find("start-in-order"),
              "start-in-order is for servers that clew starts: remove it, or existing");
  read_leaders(out, root);
  for (const TomlSection& section : root.sections("members"))
    out.members = members_in(out, section);
  for (const bool is_setup : {true, false})
    for (const TomlSection& section : root.sections(is_setup ? "setup" : "ready"))
      out.start_steps.push_back(start_step_in(out, section, is_setup));
  for (const TomlSection& section : root.sections("stacks"))
    out.stacks = node_request_in(out, section, {}, {"pid"});
}

}  // namespace clew
