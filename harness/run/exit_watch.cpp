#include "harness/run/exit_watch.h"

#include <utility>

#include "checkers/oracles/crashes.h"
#include "harness/error.h"

namespace clew {
namespace {

constexpr Nanos exit_poll_interval = std::chrono::milliseconds(250);
constexpr std::size_t most_exits = 100'000;

}  // namespace

ExitWatch::ExitWatch(Cluster& cluster, std::filesystem::path folder, std::function<Nanos()> now)
    : cluster_(cluster),
      folder_(std::move(folder)),
      now_(std::move(now)),
      hook_(cluster.before_each_start([this](const Node& server) { look_at(server); })) {}

std::jthread ExitWatch::poll(std::function<void(const ServerExit&)> on_exit) {
  return std::jthread([this, on_exit = std::move(on_exit)](const std::stop_token& stop) {
    for (std::size_t passed_on = 0; sleep_for(exit_poll_interval, stop);)
      for (const ServerExit& exit : exits_from(passed_on)) {
        on_exit(exit);
        ++passed_on;
      }
  });
}

void ExitWatch::look_at(const Node& node) try {
  for (const Node& server : cluster_.servers(node)) {
    const Nanos time = now_();
    const ProcessStatus status = cluster_.status(server);
    if (status.life != Life::gone || status.ending == "killed by SIGKILL") continue;
    const std::lock_guard lock(mutex_);
    if (std::exchange(last_ended_[server.text()], status.pid) == status.pid) continue;
    const bool has_room = exits_.size() < most_exits;
    if (has_room) exits_.push_back({time, server.name, server.service, status.ending});
    if (!has_room || !append_server_exit(folder_, exits_.back())) all_recorded_ = false;
  }
} catch (const EnvironmentError&) { return; }  // A lost machine ends the run without a verdict.

std::vector<ServerExit> ExitWatch::exits_from(std::size_t first) {
  for (const Node& node : cluster_.nodes()) look_at(node);
  const std::lock_guard lock(mutex_);
  return {exits_.begin() + static_cast<std::ptrdiff_t>(first), exits_.end()};
}

std::vector<std::string> ExitWatch::warnings(const std::vector<FaultRecord>& faults) {
  std::vector<ServerExit> exits = exits_from(0);
  std::erase_if(exits,
                [&](const ServerExit& it) { return is_crash(it) || is_explained(it, faults); });
  std::vector<std::string> all;
  if (!exits.empty())
    all.push_back(exits[0].node + " ended by itself after " + format_duration(exits[0].time) +
                  ": " + exits[0].ending + (exits.size() > 1 ? "; more are in exits.jsonl" : ""));
  return all;
}

void ExitWatch::need_all_recorded() {
  const std::lock_guard lock(mutex_);
  if (!all_recorded_)
    throw EnvironmentError("a server ended, and that could not be recorded in " +
                           (folder_ / "exits.jsonl").string() +
                           "; free some space and repeat the run");
}

}  // namespace clew
