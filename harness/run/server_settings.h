#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "harness/run/spec.h"
#include "harness/system.h"

namespace clew {

// What the servers of one run are started with beside what was asked for: "--snapshot-count=100".
// Drawn from the seed, or as a recorded run had it. None of a system that has no settings, with
// --server-settings default, with a --schedule, which is an experiment of its own, and none that
// --node-arg or an option names. Tells `system`.
std::vector<std::string> choose_server_settings(System& system, const RunOptions& test,
                                                std::uint64_t seed);

// The value of --initial-settings. Throws UsageError.
std::vector<std::string> parse_settings(const std::string& text, const System& system);
// The setting group=NAME aims all faults of a run at one group. Empty without it.
std::string group_in_settings(const std::vector<std::string>& settings);

// The settings that a steered run draws again at each restart of a node.
std::vector<ServerSetting> per_node_settings(const System& system, RunOptions test);

// The settings that a run with these options draws, each with the values that it may get.
std::vector<ServerSetting> randomized_settings(const System& system, const RunOptions& test);

// The system's own options that these arguments override, with their values: "election", "100ms".
std::map<std::string, std::string> options_set_by(const std::vector<std::string>& arguments,
                                                  const System& system);

// The settings of `node` from its `restart`-th restart on.
std::vector<std::string> settings_for_restart(const RunSpec& spec, const std::string& node,
                                              int restart);

// While it lives, each restarted node gets those, and nodes/NAME/settings.txt in `folder` lists
// them.
class RestartSettings {
 public:
  RestartSettings(const RunSpec& spec, System& system, const std::filesystem::path& folder);
  ~RestartSettings() { system_.before_restart({}); }
  RestartSettings(const RestartSettings&) = delete;
  RestartSettings& operator=(const RestartSettings&) = delete;

 private:
  System& system_;
  std::mutex mutex_;                       // Guards the next.
  std::map<std::string, int> restarts_{};  // By node.
};

}  // namespace clew
