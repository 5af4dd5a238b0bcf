#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "harness/clock.h"

namespace clew {

inline constexpr const char* crash_states_checker = "crash-states";
inline constexpr const char* cannot_restart_anomaly = "cannot-restart";
// The diagnosis of a node that had acknowledged nothing, and so loses nothing if it is emptied.
inline constexpr const char* empty_node_diagnosis = "empty-node";

// A line of crash-states.jsonl: a copy of a server was started from what a crash would have left.
struct CrashTrial {
  enum class Result : std::uint8_t { started, failed, undecided };

  Nanos time{};  // Of the crash.
  std::string node{};
  std::string crash{};  // "a power loss after an fsync of wal/0.wal"
  Result result = Result::undecided;
  std::string reason{};     // Why it failed or is undecided.
  std::string diagnosis{};  // Of a failed one; or empty.
  std::string folder{};     // In the run's folder: its data and log, if they were kept.
};

// In a run's folder: the data and the log of the node's first failed trial.
std::string crash_state_folder(const std::string& node);

// Throws EnvironmentError.
void append_crash_trial(const std::filesystem::path& run_folder, const CrashTrial& trial);
// Empty if there were none. Throws UsageError for a damaged file.
std::vector<CrashTrial> read_crash_trials(const std::filesystem::path& run_folder);

}  // namespace clew
