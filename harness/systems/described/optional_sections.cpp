#include "harness/systems/described/optional_sections.h"

#include <algorithm>

#include "harness/capabilities/edge_cases.h"
#include "harness/regex.h"
#include "harness/systems/described/described_verb.h"
#include "harness/systems/described/node_sections.h"
#include "harness/systems/features.h"
#include "harness/systems/large_value.h"
#include "harness/systems/log_fields.h"

namespace clew {
namespace {

std::string setting_value(const TomlSection& root, const toml::node& node) {
  if (const auto flag = node.value_exact<bool>()) return *flag ? "true" : "false";
  if (const auto number = node.value_exact<std::int64_t>()) return std::to_string(*number);
  if (const auto text = node.value_exact<std::string>()) return *text;
  root.fail(node, "a setting's value must be a string, an integer, true or false");
}

ServerSetting setting_in(const TomlSection& root, const std::string& name, const toml::node& node) {
  ServerSetting setting{.name = name};
  const toml::node* values = &node;
  if (const toml::table* table = node.as_table()) {
    const TomlSection section = root.part("the setting " + name, *table);
    section.need_known({"values", "per-node"});
    setting.per_node = section.flag("per-node");
    values = section.find("values");
  }
  if (values == nullptr || values->as_array() == nullptr || values->as_array()->empty())
    root.fail(node, "write a setting as " + name + " = [100, 1000], or as " + name +
                        " = { values = [100, 1000], per-node = true }");
  for (const toml::node& each : *values->as_array()) {
    setting.values.push_back(setting_value(root, each));
    // A run records no empty value, so the default stands for it.
    if (setting.values.back().empty() && !setting.values.front().empty())
      root.fail(each, "an empty value must be the first of " + name);
  }
  return setting;
}

bool service_uses(const DescribedService& service, const std::string& variable) {
  const auto has = [&](const Template& text) { return contains(text.names(), variable); };
  const auto entry_has = [&](const auto& entry) { return has(entry.second); };
  return std::ranges::any_of(service.command, has) || std::ranges::any_of(service.setup, has) ||
         std::ranges::any_of(service.environment, entry_has) ||
         std::ranges::any_of(service.globals, entry_has) ||
         std::ranges::any_of(service.files, entry_has);
}

// A run would report settings that no server had.
void need_settings_used(const Description& out, const TomlSection& root) {
  for (const auto& setting : root.members("settings"))
    if (std::ranges::none_of(out.services, [&](const DescribedService& service) {
          return service_uses(service, setting.first) ||
                 std::ranges::any_of(out.variables, [&](const DescribedVariable& it) {
                   return service_uses(service, it.name) &&
                          (contains(it.first.names(), setting.first) ||
                           contains(it.others.names(), setting.first));
                 });
        }))
      root.fail(*setting.second, "no service uses the setting " + setting.first + ": write {" +
                                     setting.first + "} in its command, files or environment");
}

StateRequest state_in(const Description& system, const TomlSection& section) {
  std::vector<std::string> variables{"revision"};
  if (system.groups) variables.emplace_back("group");
  StateRequest state{
      .request = node_request_in(system, section, {"hash", "revision", "compacted"}, variables),
      .hash_at = optional_place_in(section, "hash"),
      .revision_at = optional_place_in(section, "revision"),
      .compacted_at = optional_place_in(section, "compacted"),
      .line = section.line()};
  if (state.request.uses("revision") && state.revision_at.empty())
    section.fail(
        "uses {revision}, so it needs the place of the current one: revision = \"/revision\"");
  return state;
}

void log_in(Description& out, const TomlSection& section) {
  section.need_known({"elected", "snapshot-taken", "snapshot-transfer", "snapshot-installed",
                      "log-truncated", "voted", "leads", "term", "committed", "durable", "group",
                      "uncaught", "caught"});
  const auto pattern = [&](const std::string& key) {
    std::string text = section.text(key);
    if (!text.empty())
      (void)Regex(text, out.place(static_cast<int>(section.find(key)->source().begin.line)));
    return text;
  };
  const auto patterns = [&](const std::string& key) {
    std::vector<std::string> texts = section.texts(key);
    for (const std::string& text : texts)
      if (Regex(text, out.place(static_cast<int>(section.find(key)->source().begin.line)))
              .search(""))
        section.fail(*section.find(key),
                     key + ": '" + text +
                         "' matches even an empty line; give the words that the server logs");
    return texts;
  };
  const auto with_fields = [&](const std::string& key, const std::vector<std::string>& needed) {
    std::string text = section.text(key);
    if (!text.empty())
      (void)LogFields(text, needed,
                      out.place(static_cast<int>(section.find(key)->source().begin.line)));
    return text;
  };
  out.facts.raft_log = {.voted = with_fields("voted", {"term", "candidate"}),
                        .leads = with_fields("leads", {"term"}),
                        .term = with_fields("term", {"term"}),
                        .committed = with_fields("committed", {"term", "index"}),
                        .is_durable = section.flag("durable"),
                        .group = with_fields("group", {"group"})};
  if (out.groups && section.find("elected") != nullptr)
    section.fail(*section.find("elected"),
                 "elected cannot tell groups apart: use leads, with {group} and {term}");
  out.facts.elected_words = section.text("elected");
  out.facts.log_patterns = {.snapshot_taken = pattern("snapshot-taken"),
                            .snapshot_installed = pattern("snapshot-installed"),
                            .log_truncated = pattern("log-truncated"),
                            .snapshot_transfer = pattern("snapshot-transfer"),
                            .uncaught = patterns("uncaught"),
                            .caught = patterns("caught")};
}

RequestTemplate upkeep_in(const Description& out, const TomlSection& section) {
  RequestTemplate request = node_request_in(out, section, {}, {"revision"});
  if (request.uses("revision") && (!out.state || out.state->revision_at.empty()))
    section.fail("uses {revision}, so it needs [state] with revision = \"/revision\"");
  return request;
}

std::size_t bytes_in(const TomlSection& root, const std::string& key, std::size_t most) {
  const toml::node* node = root.find(key);
  if (node == nullptr) return 0;
  const auto bytes = static_cast<std::size_t>(node->value_exact<std::int64_t>().value_or(0));
  if (bytes < least_large || bytes > most)
    root.fail(*node, key + " must be a number of bytes from " + std::to_string(least_large) +
                         " to " + std::to_string(most));
  return bytes;
}

void sizes_in(Description& out, const TomlSection& root) {
  // In base64 it still fits an HTTP response.
  out.largest_value = bytes_in(root, "largest-value", 3'000'000);
  out.facts.log_segment = bytes_in(root, "log-segment", std::size_t{128} << 20);
  if (out.facts.log_segment > 0 && out.largest_value == 0)
    root.fail(*root.find("log-segment"), "large values fill the log: add largest-value = BYTES");
}

std::int64_t count_in(const TomlSection& section, const std::string& key, std::int64_t fallback,
                      const std::string& of) {
  const toml::node* node = section.find(key);
  if (node == nullptr) return fallback;
  const std::int64_t number = node->value_exact<std::int64_t>().value_or(-1);
  if (number < 0 || number > 1'000'000) section.fail(*node, key + " must be a number of " + of);
  return number;
}

void facts_in(Description& out, const TomlSection& section) {
  SystemFacts& facts = out.facts;
  std::vector<std::string> known{
      "corrupt", "stock-timers",    "slowest-start", "version-batch", "largest-routine-value",
      "lacks",   "exits-by-design", "restart-after", "own-code",      "claims"};
  bool has_no_effect = false;
  for (const auto& [key, flag] : {std::pair{"leader-holds-no-data", &facts.leader_holds_no_data},
                                  {"promises-transfers", &facts.promises_transfers},
                                  {"tolerates-absent-learner", &facts.tolerates_absent_learner},
                                  {"restart-cures-late-start", &has_no_effect},
                                  {"halts-on-disk-error", &facts.halts_on_disk_error},
                                  {"drops-log-on-restart", &facts.drops_log_on_restart}}) {
    known.emplace_back(key);
    if (section.find(key) != nullptr) *flag = section.flag(key);
  }
  section.need_known(known);
  for (const std::string& words : section.texts("corrupt")) {
    if (words.empty())
      section.fail(*section.find("corrupt"), "corrupt has an empty text, which matches every line");
    facts.alarms.push_back({.text = words, .anomaly = "says-corrupt", .of_data = true});
  }
  for (const auto& [option, node] : section.members("stock-timers")) {
    if (std::ranges::count(out.options, option, &DescribedOption::name) == 0)
      section.fail(*node, "stock-timers: '" + option + "' is not an option of this file");
    facts.stock_timers[option] = section.text(*node, option);
  }
  if (const toml::node* node = section.find("slowest-start")) {
    const std::optional<Nanos> time = parse_duration(section.text("slowest-start"));
    if (!time) section.fail(*node, "slowest-start must be a duration, such as \"5s\"");
    facts.slowest_start = *time;
  }
  facts.own_code = section.texts("own-code");
  facts.exits_by_design = section.texts("exits-by-design");
  if (contains(facts.exits_by_design, ""))
    section.fail(*section.find("exits-by-design"),
                 "exits-by-design has an empty text, which matches every line");
  if (const toml::node* node = section.find("restart-after")) {
    facts.restart_after = parse_duration(section.text("restart-after"));
    if (!facts.restart_after)
      section.fail(*node, "restart-after must be a duration, such as \"1s\"");
    if (facts.exits_by_design.empty())
      section.fail(
          *node,
          R"(restart-after needs the exits that it is for, such as exits-by-design = ["exited with 3"])");
  }
  facts.lacks = section.texts("lacks");
  for (const std::string& name : facts.lacks)
    if (!contains(feature_names(), name))
      section.fail(*section.find("lacks"), unknown_name("feature", name, feature_names()));
  facts.claims = section.texts("claims");
  for (const std::string& name : facts.claims) {
    if (!contains(optional_claim_names(), name))
      section.fail(*section.find("claims"), unknown_name("claim", name, optional_claim_names()));
    if (lacks(facts, name))
      section.fail(*section.find("claims"),
                   "the claim " + name + " needs a feature that `lacks` lists: keep one of them");
  }
  facts.version_batch =
      count_in(section, "version-batch", facts.version_batch, "versions, up to a million");
  facts.largest_routine_value = bytes_in(section, "largest-routine-value", 3'000'000);
}

void defaults_in(Description& out, const TomlSection& section) {
  section.need_known({"workload", "nodes", "rate", "op-timeout"});
  for (const auto& [option, node] : section.members()) {
    const auto number = node->value_exact<std::int64_t>();
    out.defaults[option] = number ? std::to_string(*number) : section.text(*node, option);
  }
}

void edge_cases_in(Description& out, const TomlSection& root) {
  const std::vector<std::string> known(edge_case_names.begin(), edge_case_names.end());
  out.facts.edge_cases = root.texts("edge-cases");
  for (const std::string& name : out.facts.edge_cases)
    if (!contains(known, name))
      root.fail(*root.find("edge-cases"), unknown_name("edge case", name, known));
  for (auto& [name, verb] : out.verbs)
    verb.keeps_empty_text = contains(out.facts.edge_cases, "unusual-values");
}

}  // namespace

std::vector<ServerSetting> settings_in(const TomlSection& root,
                                       const std::vector<std::string>& taken) {
  std::vector<ServerSetting> settings;
  for (const auto& [name, node] : root.members("settings")) {
    if (name.empty() || name.front() < 'a' ||
        name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_") != std::string::npos)
      root.fail(*node,
                "a setting's name has lowercase letters, digits, '-' and '_', not '" + name + "'");
    if (contains(taken, name))
      root.fail(*node, "{" + name + "} is a variable already: give the setting another name");
    settings.push_back(setting_in(root, name, *node));
  }
  return settings;
}

std::vector<std::pair<std::string, Template>> globals_in(
    const TomlSection& service, const std::vector<std::string>& variables) {
  std::vector<std::pair<std::string, Template>> globals;
  for (const auto& [symbol, node] : service.members("globals")) {
    if (const auto number = node->value_exact<std::int64_t>()) {
      globals.emplace_back(symbol,
                           service.filled(toml::value(std::to_string(*number)), symbol, {}));
    } else if (node->is_string()) {
      globals.emplace_back(symbol, service.filled(*node, symbol, variables));
    } else {
      service.fail(*node,
                   R"(write a global as "wal.SegmentSize" = 65536, with its name in quotes)");
    }
  }
  return globals;
}

void read_optional_sections(Description& out, const TomlSection& root) {
  need_settings_used(out, root);
  sizes_in(out, root);
  out.facts.witnesses =
      static_cast<std::size_t>(count_in(root, "witnesses", 0, "nodes, such as 1"));
  out.raised_load = root.flag("raised-load");
  out.verified = root.flag("verified");
  edge_cases_in(out, root);
  out.facts.promises_transfers = out.facts.tolerates_absent_learner = out.verified;
  for (const TomlSection& section : root.sections("facts")) facts_in(out, section);
  if (root.find("members") == nullptr)
    out.facts.promises_transfers = out.facts.tolerates_absent_learner = false;
  for (const TomlSection& section : root.sections("defaults")) defaults_in(out, section);
  for (const TomlSection& section : root.sections("state")) out.state = state_in(out, section);
  for (const TomlSection& section : root.sections("log")) log_in(out, section);
  for (const char* name : {"compact", "snapshot"})
    for (const TomlSection& section : root.sections(name)) {
      if (out.compact) section.fail("is another name for [compact]: keep one of them");
      out.compact = upkeep_in(out, section);
    }
  for (const TomlSection& section : root.sections("defragment"))
    out.defragment = upkeep_in(out, section);
}

}  // namespace clew
