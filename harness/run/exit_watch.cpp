#include "harness/run/exit_watch.h"

#include <utility>

#include "harness/error.h"

namespace clew {

ExitWatch::ExitWatch(Cluster& cluster, std::function<Nanos()> now,
                     std::function<void(const ServerExit&)> on_exit)
    : cluster_(cluster),
      now_(std::move(now)),
      on_exit_(std::move(on_exit)),
      hook_(cluster.before_each_start([this](const Node& server) { look_at(server); })),
      polling_([this](const std::stop_token& stop) {
        while (sleep_for(std::chrono::milliseconds(250), stop)) report();
      }) {}

void ExitWatch::stop() {
  polling_ = {};
  report();
}

void ExitWatch::expect(const Node& server) {
  const pid_t pid = cluster_.status(server).pid;
  const std::lock_guard lock(mutex_);
  last_ended_[server.text()] = pid;
}

void ExitWatch::look_at(const Node& node) try {
  for (const Node& server : cluster_.servers(node)) {
    const Nanos time = now_();
    const ProcessStatus status = cluster_.status(server);
    if (status.life != Life::gone || status.ending == "killed by SIGKILL") continue;
    const std::lock_guard lock(mutex_);
    if (std::exchange(last_ended_[server.text()], status.pid) != status.pid)
      unreported_.push_back({time, server.name, server.service, status.ending});
  }
} catch (const EnvironmentError&) { return; }  // A lost machine ends the run without a verdict.

void ExitWatch::report() {
  for (const Node& node : cluster_.nodes()) look_at(node);
  std::unique_lock lock(mutex_);
  const std::vector<ServerExit> exits = std::exchange(unreported_, {});
  lock.unlock();
  for (const ServerExit& exit : exits) on_exit_(exit);
}

}  // namespace clew
