#include "harness/run/restarter.h"

#include <stdexcept>
#include <utility>

#include "harness/checks/exit_incident.h"

namespace clew {

Restarter::Restarter(Cluster& cluster, System& system, std::shared_ptr<Downs> downs)
    : cluster_(cluster), system_(system), downs_(std::move(downs)) {
  const SystemFacts facts = system.facts();
  if (!facts.restart_after || cluster.is_existing()) return;
  exits_.emplace(
      cluster, [] { return Nanos{0}; }, [this](const ServerExit& exit) { see(exit); },
      facts.exits_by_design);
  thread_ = std::jthread([this](const std::stop_token& stop) {
    while (sleep_for(std::chrono::milliseconds(100), stop)) restart_due();
  });
}

void Restarter::see(const ServerExit& exit) try {
  if (incident_of(exit).kind != Incident::Kind::designed_exit) return;
  Node server = cluster_.node(exit.node);
  server.service = exit.service;
  const ProcessStatus status = cluster_.status(server);
  const std::lock_guard lock(mutex_);
  if (status.life == Life::gone)
    pending_[server.text()] = {server, status.pid, Clock::now() + *system_.facts().restart_after};
} catch (const std::runtime_error&) { return; }  // The run reports a lost machine.

// A fault that has taken the server down since then starts it itself.
void Restarter::restart_due() {
  const std::lock_guard lock(mutex_);
  std::erase_if(pending_, [this](const auto& entry) {
    const Pending& it = entry.second;
    if (Clock::now() < it.due) return false;
    try {
      downs_->unless_held(entry.first, [&] {
        if (cluster_.status(it.server).pid == it.ended && !cluster_.was_killed(it.server))
          system_.start(cluster_, it.server);
      });
    } catch (const std::exception&) { return true; }  // The run reports a server that stays down.
    return true;
  });
}

}  // namespace clew
