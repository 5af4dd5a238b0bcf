#include "nemesis/schedule/schedule_file.h"

#define TOML_EXCEPTIONS 1
#define TOML_HEADER_ONLY 0
#include <toml++/toml.h>

#include <charconv>
#include <map>
#include <set>

#include "harness/error.h"
#include "harness/io/atomic_file.h"
#include "harness/io/toml_file.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"
#include "nemesis/schedule/plan.h"
#include "nemesis/schedule/situations.h"

namespace clew {
namespace {

// Where in the file, in front of what is wrong there.
[[noreturn]] void fail(const std::string& where, const toml::node& node, const std::string& what) {
  throw UsageError(where + ":" + std::to_string(node.source().begin.line) + ": " + what);
}

Nanos need_duration(const std::string& where, const toml::node& node, const std::string& key) {
  std::string text;
  if (const auto typed = node.value_exact<std::string>()) text = *typed;
  if (const auto seconds = node.value_exact<std::int64_t>()) text = std::to_string(*seconds);
  const auto duration = text.empty() ? std::nullopt : parse_duration(text);
  if (!duration) fail(where, node, key + " must be a duration as \"5s\" or \"250ms\"");
  return *duration;
}

std::string need_text(const std::string& where, const toml::node& node, const std::string& key) {
  if (const auto text = node.value_exact<std::string>()) return *text;
  fail(where, node, key + " must be a string");
}

bool need_flag(const std::string& where, const toml::node& node, const std::string& key) {
  if (const auto flag = node.value_exact<bool>()) return *flag;
  fail(where, node, key + " must be true or false");
}

Trigger read_trigger(const std::string& where, const toml::node& node, const std::string& key) {
  const toml::table* table = node.as_table();
  if (table == nullptr) fail(where, node, key + " must be a table as { ack = \"write\" }");
  const std::vector<std::string>& events = trigger_events();
  Trigger trigger;
  for (const auto& [name_view, value] : *table) {
    const std::string name(name_view.str());
    if (name == "node") {
      trigger.node = need_text(where, value, name);
    } else if (name == "after") {
      trigger.after = need_text(where, value, name);
    } else if (name == "delay") {
      trigger.delay = need_duration(where, value, name);
    } else if (name == "count") {
      const auto count = value.value_exact<std::int64_t>();
      if (!count || *count < 1 || *count > 1'000'000'000)
        fail(where, value, "count must be an integer of 1 or more");
      trigger.count = static_cast<int>(*count);
    } else if (std::find(events.begin(), events.end(), name) != events.end()) {
      if (!trigger.event.empty())
        fail(where, value, key + " waits for one event, not for " + trigger.event + " and " + name);
      trigger.event = name;
      trigger.match = need_text(where, value, name);
    } else {
      std::vector<std::string> known = events;
      known.insert(known.end(), {"node", "after", "count", "delay"});
      fail(where, value, unknown_name("part of " + key, name, known));
    }
  }
  if (trigger.event.empty())
    fail(where, node, key + " names no event: one of " + join(trigger_events(), ", "));
  return trigger;
}

// Parameters may be written as what they are: flap = "200ms", loss = 0.2, links = true.
std::string parameter_text(const std::string& where, const toml::node& node,
                           const std::string& key) {
  if (const auto text = node.value_exact<std::string>()) return *text;
  if (const auto number = node.value_exact<std::int64_t>()) return std::to_string(*number);
  if (const auto flag = node.value_exact<bool>()) return *flag ? "true" : "false";
  if (const auto real = node.value_exact<double>()) {
    std::array<char, 32> digits{};
    const auto [end, error] = std::to_chars(digits.data(), digits.data() + digits.size(), *real);
    return {digits.data(), end};
  }
  fail(where, node, key + " must be a string, a number, true or false");
}

std::string target_text(const std::string& where, const toml::node& node) {
  const toml::array* list = node.as_array();
  if (list == nullptr) return need_text(where, node, "target");
  std::string text;
  for (const toml::node& name : *list)
    text += (text.empty() ? "" : "+") + need_text(where, name, "target");
  return text;
}

const toml::table& part_named(const std::string& name) {
  static const std::map<std::string, std::string_view> files{
#include "part_files.inc"
  };
  static const toml::table parts = toml::parse(files.at("parts.toml"));
  if (const toml::table* part = parts[name].as_table()) return *part;
  std::vector<std::string> known;
  for (const auto& [other, part] : parts) known.emplace_back(other.str());
  throw UsageError(unknown_name("part", name, known));
}

class EntryReader {
 public:
  EntryReader(std::string where, const toml::table& table)
      : where_(std::move(where)), table_(table) {}

  FaultRecord read() {
    for (const auto& [name, node] : keys()) {
      const toml::node& value = *node;
      if (name == "at")
        at_ = need_duration(where_, value, name);
      else if (name == "lasts")
        entry_.lasts = need_duration(where_, value, name);
      else if (name == "latest")
        entry_.latest = need_duration(where_, value, name);
      else if (name == "on")
        entry_.on = read_trigger(where_, value, name);
      else if (name == "until")
        entry_.until = read_trigger(where_, value, name);
      else if (name == "look")
        entry_.looks_first = need_flag(where_, value, name);
      else if (name == "target")
        entry_.target = target_text(where_, value);
      else if (name == "group")
        entry_.group = parameter_text(where_, value, name);
      else if (name == "id")
        entry_.id = need_text(where_, value, name);
      else if (name == "fault")
        entry_.fault = need_text(where_, value, name);
      else if (name == "kind")
        entry_.kind = need_text(where_, value, name);
      else
        entry_.parameters.emplace_back(name, parameter_text(where_, value, name));
    }
    for (Trigger* trigger : {&entry_.on, &entry_.until})
      if (trigger->node == "{target}") trigger->node = entry_.target;
    time();
    return entry_;
  }

 private:
  // Its own, and the others of its part.
  std::map<std::string, const toml::node*> keys() const {
    std::map<std::string, const toml::node*> all;
    for (const auto& [name, value] : table_) all.emplace(name.str(), &value);
    if (const auto part = all.extract("part"))
      for (const auto& [name, value] : part_named(need_text(where_, *part.mapped(), "part")))
        if (name != "latest" || all.contains("on") || !all.contains("at"))
          all.emplace(name.str(), &value);
    return all;
  }

  void time() {
    if (entry_.fault.empty()) fail(where_, table_, "names no fault");
    const bool waits = !entry_.on.event.empty();
    if (!at_ && !waits) fail(where_, table_, "has neither at nor on: when does it begin?");
    if (entry_.lasts == never && entry_.until.event.empty())
      fail(where_, table_, "has neither lasts nor until: when does it end?");
    if (entry_.lasts <= Nanos{0}) fail(where_, table_, "lasts must be above 0");
    entry_.planned = at_.value_or(Nanos{0});
    entry_.planned_heal = waits || entry_.lasts == never ? never : entry_.planned + entry_.lasts;
    if (!waits) entry_.lasts = never;
    if (!waits && entry_.latest != never) fail(where_, table_, "has latest, and no on to wait for");
  }

  std::string where_;
  const toml::table& table_;
  FaultRecord entry_;
  std::optional<Nanos> at_;
};

// A key that is none of an entry's is a parameter of its fault, or a typo of either.
void check_keys(const FaultRecord& entry) {
  if (const std::size_t colon = entry.fault.find(':'); colon != std::string::npos)
    throw UsageError("unknown fault '" + entry.fault + "'; write fault = \"" +
                     entry.fault.substr(0, colon) + "\", and give the rest as `kind` or `target`");
  std::vector<std::string> known{"id",     "fault", "kind",  "target", "at",   "on",
                                 "latest", "lasts", "until", "look",   "group"};
  for (const OptionSpec& spec : FaultRegistry::instance().find("fault", entry.fault).options)
    known.emplace_back(spec.name);
  for (const auto& [name, value] : entry.parameters)
    if (std::find(known.begin(), known.end(), name) == known.end())
      throw UsageError(unknown_name("key of a " + entry.fault, name, known));
}

// What was left out of an entry and can be told.
void complete(FaultRecord& entry, std::map<std::string, int>& numbers) {
  if (entry.id.empty()) entry.id = entry.fault + "#" + std::to_string(++numbers[entry.fault]);
  if (!entry.target.empty()) return;
  const std::vector<std::string> targets = make_fault(entry)->targets();
  entry.target = targets.empty() ? "" : targets.front();
}

toml::table parse_table(const std::string& text, const std::string& where) try {
  return toml::parse(text, where);
} catch (const toml::parse_error& e) {
  throw UsageError(where + ":" + std::to_string(e.source().begin.line) + ":" +
                   std::to_string(e.source().begin.column) + ": " + std::string(e.description()));
}

// Refuses all other keys beside the faults.
ScenarioTraits read_traits(const std::string& where, const toml::table& root) {
  ScenarioTraits traits;
  bool ignored = false;  // Copies of the scenarios of 0.2 have these keys.
  const std::map<std::string_view, bool*> flags{
      {"repeat_first", &traits.repeat_first},
      {"quick", &ignored},
      {"essential", &ignored},
      {"tight", &traits.tight},
      {"costly", &ignored},
      {"overlaps", &ignored},
      {"needs_snapshot", &traits.needs_snapshot},
      {"needs_two_spare_nodes", &traits.needs_two_spare_nodes},
      {"slow_links", &traits.slow_links},
      {"steered", &ignored}};
  for (const auto& [name, value] : root) {
    if (const auto flag = flags.find(name.str()); flag != flags.end()) {
      if (!value.is_boolean())
        fail(where, value, std::string(name.str()) + " must be true or false");
      *flag->second = value.value_or(false);
    } else if (name == "replaces") {
      if (!value.is_string()) fail(where, value, "replaces must be the name of a scenario");
      traits.replaces = value.value_or(std::string());
    } else if (name == "tests") {
      traits.tests = need_text(where, value, "tests");
    } else if (name == "optional") {
      if (!value.is_array() || !value.is_homogeneous<std::string>())
        fail(where, value, "optional must list the ids of faults");
      for (const toml::node& id : *value.as_array())
        traits.optional.push_back(id.value_or(std::string()));
    } else if (name == "aims") {
      if (!value.is_array()) fail(where, value, "aims must be a list of situations");
      for (const toml::node& aim : *value.as_array()) {
        traits.aims.push_back(aim.value_or(std::string()));
        if (!contains(situation_names(), traits.aims.back()))
          fail(where, aim, unknown_name("situation", traits.aims.back(), situation_names()));
      }
    } else if (name != "fault" && name != "bug" && name != "experiment") {  // Others read these.
      fail(where, value,
           unknown_name("table", std::string(name.str()), {"fault"}) +
               "; a schedule is a list of [[fault]]");
    }
  }
  return traits;
}

std::vector<FaultRecord> read_entries(const std::string& where, const toml::table& root,
                                      std::span<const std::string> nodes) {
  read_traits(where, root);
  const toml::array* list = root["fault"].as_array();
  if (list == nullptr || list->empty() || !list->is_homogeneous(toml::node_type::table))
    throw UsageError(where + ": a schedule is a list of [[fault]], and there is none");
  std::vector<FaultRecord> schedule;
  std::map<std::string, int> numbers;
  std::set<std::string> ids;
  const auto each = [&](const toml::node& node, const auto& step) {
    try {
      step();
    } catch (const UsageError& e) {
      const std::string text = e.what();
      if (text.starts_with(where)) throw;
      fail(where, node, text);
    }
  };
  for (const toml::node& node : *list)
    each(node, [&] {
      FaultRecord entry = EntryReader(where, *node.as_table()).read();
      check_keys(entry);
      complete(entry, numbers);
      if (!ids.insert(entry.id).second)
        throw UsageError("two faults with the id '" + entry.id + "'");
      schedule.push_back(std::move(entry));
    });
  for (std::size_t i = 0; i < schedule.size(); ++i)
    each((*list)[i], [&] { check_entry(schedule[i], schedule, nodes); });
  return schedule;
}

// Exact: a schedule that is printed and read again is the same.
std::string duration_text(Nanos duration) {
  const auto ns = duration.count();
  for (const auto& [unit, size] :
       {std::pair<const char*, std::int64_t>{"s", 1'000'000'000}, {"ms", 1'000'000}, {"us", 1'000}})
    if (ns % size == 0) return toml_string(std::to_string(ns / size) + unit);
  return toml_string(std::to_string(ns) + "ns");
}

std::string trigger_text(const Trigger& trigger) {
  std::string text = "{ " + trigger.event + " = " + toml_string(trigger.match);
  if (!trigger.node.empty()) text += ", node = " + toml_string(trigger.node);
  if (!trigger.after.empty()) text += ", after = " + toml_string(trigger.after);
  if (trigger.count != 1) text += ", count = " + std::to_string(trigger.count);
  if (trigger.delay != Nanos{0}) text += ", delay = " + duration_text(trigger.delay);
  return text + " }";
}

}  // namespace

std::vector<FaultRecord> read_schedule(const std::filesystem::path& file,
                                       std::span<const std::string> nodes) {
  const std::string where = file.string();
  const toml::table root = parse_table(read_toml_file(file), where);
  if (const toml::node* table = root.get("experiment"))
    fail(where, *table,
         "only the built-in experiments have the table [experiment]; remove it, or play one of "
         "them with --nemesis scenario:NAME");
  return read_entries(where, root, nodes);
}

std::vector<FaultRecord> parse_schedule(const std::string& text, const std::string& where,
                                        std::span<const std::string> nodes) {
  return read_entries(where, parse_table(text, where), nodes);
}

ScenarioTraits parse_traits(const std::string& text, const std::string& where) {
  return read_traits(where, parse_table(text, where));
}

std::string schedule_to_toml(const std::vector<FaultRecord>& schedule) {
  std::string text;
  for (const FaultRecord& entry : schedule) {
    const bool waits = !entry.on.event.empty();
    const Nanos lasts = waits                         ? entry.lasts
                        : entry.planned_heal == never ? never
                                                      : entry.planned_heal - entry.planned;
    text += (text.empty() ? "[[fault]]\n" : "\n[[fault]]\n");
    text += "id = " + toml_string(entry.id) + "\nfault = " + toml_string(entry.fault) + "\n";
    if (!entry.kind.empty()) text += "kind = " + toml_string(entry.kind) + "\n";
    text += "target = " + toml_string(entry.target) + "\n";
    if (!entry.group.empty()) text += "group = " + toml_string(entry.group) + "\n";
    if (!waits || entry.planned > Nanos{0}) text += "at = " + duration_text(entry.planned) + "\n";
    if (waits) text += "on = " + trigger_text(entry.on) + "\n";
    if (entry.latest != never) text += "latest = " + duration_text(entry.latest) + "\n";
    if (lasts != never) text += "lasts = " + duration_text(lasts) + "\n";
    if (!entry.until.event.empty()) text += "until = " + trigger_text(entry.until) + "\n";
    if (entry.looks_first) text += "look = true\n";
    for (const auto& [name, value] : entry.parameters)
      text +=
          name + " = " + (value == "true" || value == "false" ? value : toml_string(value)) + "\n";
  }
  return text;
}

}  // namespace clew
