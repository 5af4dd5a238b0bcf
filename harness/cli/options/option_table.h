#pragma once

#include <array>
#include <string>
#include <string_view>
#include <vector>

namespace CLI {
class App;
}  // namespace CLI

namespace clew {

// Of `clew test`. They came after the first release, so a system's own option of that name wins.
inline constexpr std::array<std::string_view, 10> younger_options{
    "bursts", "disk-model",   "fsync-time",  "known-issues",  "latency",
    "rounds", "start-faults", "true-timers", "vary-triggers", "verbose"};

// Groups of options that change nothing about what a run tests. They are younger than the first
// release, so a plug-in may have an option of the same name, which then hides clew's own.
inline constexpr const char* retention_group = "Retention";
inline constexpr const char* shards_group = "Shards";
inline constexpr const char* access_group = "Access to an existing cluster";

// An option or a positional argument, as told to people and to shells.
struct OptionRow {
  std::string name{};                // "rate", without dashes; of a positional "system".
  std::vector<std::string> flags{};  // "-r", "--rate"; none: a positional.
  std::string placeholder{};         // "NUMBER"; empty: takes no value.
  std::string fallback{};            // As typed; empty: none.
  std::vector<std::string> choices{};
  std::string limits{};  // "1 to 50"
  std::string help{};
  std::string group{};
  bool required = false, many = false;
  std::vector<std::string> values{};  // After parsing: what was given.
};

struct CommandRow {
  std::string name{};
  std::string summary{}, footer{};
  std::vector<std::string> aliases{};
  std::vector<OptionRow> positionals{}, options{};
};

// All commands with all of their options: what --help, the manual and the completion are
// made from, read off what the parser itself goes by.
struct CommandTable {
  std::string name{}, summary{};
  std::vector<CommandRow> commands{};

  // By name or alias; null if there is none.
  const CommandRow* find(const std::string& command) const;
};

CommandRow row_of(const CLI::App& command);
CommandTable table_of(const CLI::App& app);

}  // namespace clew
