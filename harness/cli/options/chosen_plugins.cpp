#include "harness/cli/options/chosen_plugins.h"

#include <algorithm>

#include "harness/cli/options/chosen_system.h"
#include "harness/cli/options/shipped_systems.h"
#include "harness/run/spec.h"
#include "harness/system.h"
#include "harness/systems/described/described_system.h"
#include "harness/util/text.h"
#include "workloads/workload.h"

namespace clew {
namespace {

// Calls `visit` with the name of the plug-in and each of its options.
template <class Visit>
void each_option(const Visit& visit) {
  for (const auto& [name, entry] : SystemRegistry::instance().entries())
    for (const OptionSpec& spec : entry.options) visit(name, spec);
  for (const auto& [name, entry] : WorkloadRegistry::instance().entries())
    for (const OptionSpec& spec : entry.options) visit(name, spec);
}

bool takes_value(const CommandRow& command, const std::string& flag) {
  for (const OptionRow& option : command.options)
    if (std::find(option.flags.begin(), option.flags.end(), flag) != option.flags.end())
      return !option.placeholder.empty();
  bool takes = false;
  each_option([&](std::string_view, const OptionSpec& spec) {
    takes = takes || (flag == "--" + std::string(spec.name) && spec.kind != OptionSpec::Kind::flag);
  });
  return takes;
}

// An option as it was typed: "--workload lock", "--workload=lock", "-w lock", "-wlock", "-qwlock".
struct TypedOption {
  std::string flag{}, value{};
  bool value_follows = false;
};

TypedOption read_option(const CommandRow& command, const std::string& word) {
  std::size_t end = std::min(word.find('='), word.size());
  TypedOption typed{.flag = word.substr(0, end)};
  if (word[1] != '-') {
    end = 2;
    while (end < word.size() && !takes_value(command, {'-', word[end - 1]})) ++end;
    typed.flag = {'-', word[end - 1]};
  }
  typed.value = word.substr(end);
  if (typed.value.starts_with('=')) typed.value.erase(0, 1);
  typed.value_follows = end == word.size() && takes_value(command, typed.flag);
  return typed;
}

// Of what was typed: the word that names a system, and the value of --workload.
ChosenPlugins typed_plugins(const CommandRow& command, const std::vector<std::string>& words) {
  const auto is_system = [](const std::string& word) {
    return SystemRegistry::instance().entries().contains(word) || is_described(word) ||
           is_shipped(word);
  };
  ChosenPlugins typed;
  for (std::size_t i = 2; i < words.size(); ++i) {
    const std::string& word = words[i];
    if (word.size() < 2 || word.front() != '-') {
      // The first one, or one that is known: an option that is none may stand before it.
      const std::string name = read_system(word).name;
      if (typed.system.empty() || (!is_system(typed.system) && is_system(name)))
        typed.system = name;
    } else if (word != "--") {
      TypedOption option = read_option(command, word);
      if (option.value_follows && i + 1 < words.size()) option.value = words[++i];
      if (option.flag == "--workload" || option.flag == "-w") typed.workload = option.value;
      if (option.flag == implied_workload.option && command.name == "check" &&
          typed.workload.empty())
        typed.workload = implied_workload.workload;
    }
  }
  return typed;
}

void need_known_system(const std::string& system) {
  std::vector<std::string> known = shipped_systems();
  for (const auto& [name, entry] : SystemRegistry::instance().entries()) known.emplace_back(name);
  std::ranges::sort(known);
  if (!contains(known, system)) throw UsageError(unknown_name("system", system, known));
}

}  // namespace

ChosenPlugins chosen_plugins(const CommandTable& table, const std::vector<std::string>& words,
                             const Config& config) {
  const CommandRow* command = words.size() > 1 ? table.find(words[1]) : nullptr;
  if (command == nullptr) return {};
  const bool test = command->name == "test";
  const bool certify = command->name == "certify" || command->name == "doctor";  // No workload.
  if (!test && !certify && command->name != "check") return {};
  ChosenPlugins chosen = typed_plugins(*command, words);
  chosen.command = command->name;
  if (!test && !certify) chosen.system.clear();  // It was a file.
  load_system(chosen.system);
  if (!chosen.system.empty()) need_known_system(chosen.system);
  if (certify) return {.system = chosen.system, .command = chosen.command};
  if (!chosen.workload.empty()) WorkloadRegistry::instance().find("workload", chosen.workload);
  // A name of the file that there is none of is told later, with its line.
  if (test && chosen.system.empty()) {
    chosen.system = read_system(config.value("test", "system")).name;
    load_system(chosen.system);
  }
  if (chosen.workload.empty()) chosen.workload = config.value(command->name, "workload");
  if (!SystemRegistry::instance().entries().contains(chosen.system)) chosen.system.clear();
  if (test && chosen.workload.empty())
    chosen.workload = defaults_of_system(chosen.system)["workload"];
  if (test && chosen.workload.empty()) chosen.workload = RunOptions().workload;
  if (!WorkloadRegistry::instance().entries().contains(chosen.workload)) chosen.workload.clear();
  return chosen;
}

// Each throws UsageError, with the nearest name, where there is none of that name.
std::string system_owner(const std::string& system) {
  SystemRegistry::instance().find("system", system);
  return "the system " + system;
}
std::string workload_owner(const std::string& workload) {
  WorkloadRegistry::instance().find("workload", workload);
  return "the workload " + workload;
}

void declare_options(PluginOptions& plugins, CLI::App& command, const ChosenPlugins& chosen) {
  if (!chosen.system.empty())
    plugins.declare(command, system_owner(chosen.system),
                    SystemRegistry::instance().find("system", chosen.system).options);
  if (!chosen.workload.empty())
    plugins.declare(command, workload_owner(chosen.workload),
                    WorkloadRegistry::instance().find("workload", chosen.workload).options);
}

void add_rows_of_all(CommandTable& table) {
  const auto add = [](CommandRow& command, const auto& entries, const auto& owner) {
    for (const auto& [name, entry] : entries)
      for (OptionRow& row : rows_of(owner(std::string(name)), entry.options))
        command.options.push_back(std::move(row));
  };
  for (CommandRow& command : table.commands) {
    if (command.name == "test") add(command, SystemRegistry::instance().entries(), system_owner);
    if (command.name == "test" || command.name == "check")
      add(command, WorkloadRegistry::instance().entries(), workload_owner);
  }
}

std::string belongs_elsewhere(const std::string& option) {
  std::string who;
  each_option([&](std::string_view plugin, const OptionSpec& spec) {
    if (spec.name == option) who += (who.empty() ? "" : ", ") + std::string(plugin);
  });
  return who.empty() ? "" : "--" + option + " is an option of " + who + " and means nothing here";
}

std::vector<std::string> without_aliases(const CommandTable& table,
                                         const std::vector<std::string>& words) {
  if (!contains({"test", "doctor", "certify"}, words.at(1))) return words;
  const CommandRow* command = table.find(words[1]);
  if (command == nullptr) return words;
  const std::string system = typed_plugins(*command, words).system;
  load_system(system);
  const auto aliases = aliases_of_system(system);
  if (aliases.empty()) return words;
  std::vector<std::string> out(words.begin(), words.begin() + 2);
  bool has_system = false, follows_bare_option = false;
  for (auto word = words.begin() + 2; word != words.end(); ++word) {
    const auto first = word;
    TypedOption option =
        word->size() > 1 && word->front() == '-' ? read_option(*command, *word) : TypedOption{};
    if (word->starts_with("-w")) option.flag = "--workload";
    if (aliases.contains(*word))
      option.value_follows = join(aliases.at(*word), " ").find("{value}") != std::string::npos;
    if (option.value_follows && word + 1 != words.end()) option.value = *++word;
    auto alias = aliases.find(option.flag + "=" + option.value);
    if (alias == aliases.end() && !option.value.empty() &&
        option.value.find_first_not_of("0123456789") == std::string::npos)
      alias = aliases.find(option.flag + "={integer}");
    if (alias == aliases.end()) alias = aliases.find(option.flag);
    // A word after an option that is not known here may be its value.
    const bool is_argument = has_system && words[1] == "test" &&
                             (first[-1] == "--" || (option.flag.empty() && !follows_bare_option));
    if (is_argument) alias = aliases.find("{argument}");
    has_system = has_system || (option.flag.empty() && read_system(*first).name == system);
    follows_bare_option = alias == aliases.end() && !option.flag.empty() && option.value.empty();
    if (alias == aliases.end())
      out.insert(out.end(), first, word + 1);
    else if (contains(alias->second, refused_alias))
      throw UsageError(join({first, word + 1}, " ") + ": " + alias->second.back());
    else
      for (const std::string& text : alias->second)
        out.push_back(replace_all(text, "{value}", option.value));
  }
  return out;
}

}  // namespace clew
