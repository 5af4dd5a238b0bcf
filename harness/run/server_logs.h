#pragma once

#include <filesystem>
#include <functional>
#include <memory>

#include "harness/known_issue.h"
#include "nemesis/schedule/conductor.h"
#include "nemesis/schedule/log_watch.h"
#include "nemesis/schedule/situations.h"

namespace clew {

// Who needs the servers' log lines during a run. All must outlive the watch.
struct LogReaders {
  Cluster& cluster;
  const System& system;
  Conductor& conductor;
  Situations& situations;
  std::filesystem::path folder{};  // Of the run: the times of panics are stored there.
  bool hears_elections = false;
  std::function<Nanos()> now{};
  std::function<void()> on_violation{};  // Two leaders in one term, or a panic. May be empty.
  Waivers waivers{};                     // It is not called for these.
};

std::unique_ptr<LogWatch> watch_server_logs(const LogReaders& readers);

}  // namespace clew
