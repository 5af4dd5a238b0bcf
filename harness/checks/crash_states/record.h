#pragma once

#include <array>
#include <cstdint>
#include <string>

#include "harness/clock.h"
#include "harness/store/journal.h"

namespace clew {

inline constexpr const char* cannot_restart_anomaly = "cannot-restart";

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
inline std::string crash_state_folder(const std::string& node) {
  return "nodes/" + node + "/crash-state";
}

inline void fields(JsonFields& json, CrashTrial& it) {
  json("time", it.time)("node", it.node)("crash", it.crash);
  json.code("result", it.result, std::array{"started", "failed", "undecided"})("reason", it.reason);
  if (!json.has("folder")) it.folder = crash_state_folder(it.node);  // As 0.2 named it.
  json.optional("diagnosis", it.diagnosis).optional("folder", it.folder);
}
inline const ProbeJournal<CrashTrial> crash_trial_journal("crash-states.jsonl");

}  // namespace clew
