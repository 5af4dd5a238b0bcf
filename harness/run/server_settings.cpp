#include "harness/run/server_settings.h"

#include <algorithm>
#include <fstream>

#include "harness/error.h"
#include "harness/rng.h"
#include "harness/util/text.h"

namespace clew {
namespace {

// "--snapshot-count=100", "-snapshot-count=100" and "--snapshot-count" name that setting.
bool names(const std::string& argument, const std::string& setting) {
  const auto bare = [](const std::string& text) {
    const std::size_t begin = std::min(text.find_first_not_of('-'), text.size());
    return text.substr(begin, text.find('=') == text.npos ? text.npos : text.find('=') - begin);
  };
  return bare(argument) == bare(setting);
}

// Whether the user has said what it shall be.
bool is_given(const ServerSetting& setting, const RunOptions& test) {
  const auto& options = test.system_options.all();
  const auto passed = options.find("node-arg");
  return test.is_given(setting.option) ||
         (passed != options.end() &&
          std::any_of(passed->second.begin(), passed->second.end(),
                      [&](const std::string& word) { return names(word, setting.name); }));
}

std::vector<ServerSetting> settings_of(const System& system) {
  const auto* face = dynamic_cast<const HasSettings*>(&system);
  return face == nullptr ? std::vector<ServerSetting>{} : face->settings();
}

}  // namespace

std::vector<ServerSetting> randomized_settings(const System& system, const RunOptions& test) {
  if (test.server_settings != "drawn" || !test.schedule.empty()) return {};
  std::vector<ServerSetting> settings = settings_of(system);
  const bool short_timers =
      test.plays_scenarios_in_lab() &&
      std::none_of(settings.begin(), settings.end(), [&](const ServerSetting& setting) {
        return !setting.in_scenarios.empty() && !setting.option.empty() && is_given(setting, test);
      });
  std::erase_if(settings, [&](const ServerSetting& setting) { return is_given(setting, test); });
  if (test.simulated)
    std::erase_if(settings, [timers = system.facts().stock_timers](const ServerSetting& setting) {
      return timers.contains(setting.option);
    });
  for (ServerSetting& setting : settings)
    if (short_timers && !setting.in_scenarios.empty()) setting.values = setting.in_scenarios;
  if (test.simulated)
    for (ServerSetting& it : settings)
      it.values.insert(it.values.end(), it.in_simulator.begin(), it.in_simulator.end());
  return settings;
}

std::vector<std::string> parse_settings(const std::string& text, const System& system) {
  std::vector<std::string> words = split_by(text, " ");
  std::erase(words, "");
  for (const std::string& word : words)
    if (word.find('=') == std::string::npos)
      throw UsageError("--initial-settings: '" + word + "' has no value; write NAME=VALUE");
  if (settings_of(system).empty() && (!has_groups(system) || group_in_settings(words).empty()))
    throw UsageError("--initial-settings: this system has no settings; leave the option out");
  return words;
}

std::string group_in_settings(const std::vector<std::string>& settings) {
  for (const std::string& word : settings)
    if (word.starts_with("group=")) return word.substr(word.find('=') + 1);
  return {};
}

std::vector<ServerSetting> per_node_settings(const System& system, RunOptions test) {
  test.schedule.clear();
  std::vector<ServerSetting> settings = randomized_settings(system, test);
  std::erase_if(settings, [](const ServerSetting& it) { return !it.per_node; });
  return settings;
}

std::vector<std::string> choose_server_settings(System& system, const RunOptions& test,
                                                std::uint64_t seed) {
  auto* face = dynamic_cast<HasSettings*>(&system);
  if (face == nullptr) return test.recorded_settings.value_or(std::vector<std::string>{});
  std::vector<std::string> chosen;
  for (const ServerSetting& setting : randomized_settings(system, test)) {
    // A stream for each: one more setting changes no other.
    const std::string value = Rng::stream(seed, "setting " + setting.name).pick(setting.values);
    if (!value.empty()) chosen.push_back(setting.name + "=" + value);
  }
  chosen = test.recorded_settings.value_or(chosen);
  face->set(chosen);
  return chosen;
}

std::vector<std::string> settings_for_restart(const RunSpec& spec, const std::string& node,
                                              int restart) {
  std::vector<std::string> chosen = spec.server_settings;
  for (const ServerSetting& setting : spec.restart_settings) {
    std::erase_if(chosen, [&](const std::string& word) { return names(word, setting.name); });
    const std::string stream = setting.name + " of " + node + " " + std::to_string(restart);
    const std::string value = Rng::stream(spec.seed, stream).pick(setting.values);
    if (!value.empty()) chosen.push_back(setting.name + "=" + value);
  }
  return chosen;
}

RestartSettings::RestartSettings(const RunSpec& spec, System& system,
                                 const std::filesystem::path& folder)
    : system_(system) {
  auto* settings = dynamic_cast<HasSettings*>(&system);
  if (settings == nullptr || spec.restart_settings.empty()) return;
  system.before_restart([this, &spec, settings, folder](const Node& node) {
    const std::lock_guard lock(mutex_);
    const int restart = ++restarts_[node.name];
    const std::vector<std::string> chosen = settings_for_restart(spec, node.name, restart);
    settings->set_for(node, chosen);
    std::ofstream(folder / "nodes" / node.name / "settings.txt", std::ios::app)
        << "restart " << restart << ": " << join(chosen, " ") << '\n';
  });
}

std::map<std::string, std::string> options_set_by(const std::vector<std::string>& arguments,
                                                  const System& system) {
  std::map<std::string, std::string> options;
  for (const ServerSetting& setting : settings_of(system))
    for (const std::string& argument : arguments)
      if (!setting.option.empty() && names(argument, setting.name))
        options[setting.option] = argument.substr(argument.find('=') + 1) + setting.unit;
  return options;
}

}  // namespace clew
