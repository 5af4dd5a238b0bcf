#pragma once

#include <string>
#include <vector>

#include "harness/cli/options/config.h"
#include "harness/cli/options/option_table.h"
#include "harness/cli/options/plugin_options.h"

namespace clew {

// The system and the workload that a command line is about. They have to be known before it can be
// parsed, since the options that it may have are theirs. Empty: none was named.
struct ChosenPlugins {
  std::string system{}, workload{};
  std::string command{};  // That takes their options.
};

// An option that clew check takes without --workload, as the history is recognized without it.
struct ImpliedWorkload {
  const char *option, *workload;
};
inline constexpr ImpliedWorkload implied_workload{"--allow-unseen", "log"};

// `words` as typed, the program first; `table` has what all commands understand by themselves.
// Throws UsageError, with the nearest name, where there is no plug-in of that name.
ChosenPlugins chosen_plugins(const CommandTable& table, const std::vector<std::string>& words,
                             const Config& config);

// Who options belong to, for people and for PluginOptions::of: "the system etcd".
std::string system_owner(const std::string& system);
std::string workload_owner(const std::string& workload);

void declare_options(PluginOptions& plugins, CLI::App& command, const ChosenPlugins& chosen);

// The options of every system and workload, for the manual.
void add_rows_of_all(CommandTable& table);

// "--hold is an option of lock and means nothing here"; empty if no system and no workload has it.
std::string belongs_elsewhere(const std::string& option);

// The words with the [aliases] of their system replaced.
std::vector<std::string> without_aliases(const CommandTable& table,
                                         const std::vector<std::string>& words);

}  // namespace clew
