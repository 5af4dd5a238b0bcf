#include "harness/run/stall_watch.h"

#include <array>
#include <utility>

#include "harness/capabilities/machine_model.h"

namespace clew {
namespace {

// In these seconds of a stall, requests wait until the window's end. Each ends a few seconds before
// a liveness limit (15, 35 and 60 s), so a request that was lost cannot hide a recovery.
constexpr std::array<std::pair<int, int>, 3> patient_windows{{{7, 12}, {17, 30}, {38, 55}}};

Nanos end_of_patience(Nanos since, Nanos now) {
  using std::chrono::seconds;
  for (const auto& [from, to] : patient_windows)
    if (since + seconds(from) <= now && now < since + seconds(to)) return since + seconds(to);
  return {};
}

}  // namespace

void StallWatch::start(Runner& clients) {
  clients_ = &clients;
  thread_ = std::jthread([this](const std::stop_token& stop) {
    while (sleep_for(std::chrono::milliseconds(500), stop)) look();
  });
}

void StallWatch::on(const OperationEvent& event) {
  const std::lock_guard lock(mutex_);
  if (has_load_) stalls_.see(event.op);
}

void StallWatch::on(const FaultEvent& event) {
  const std::lock_guard lock(mutex_);
  stalls_.see(event.fault, run_.now());
}

void StallWatch::look() try {
  constexpr Nanos worth_a_look = std::chrono::seconds(1);
  Cluster& cluster = run_.setting.cluster;
  const Nanos now = run_.now();
  std::unique_lock lock(mutex_);
  const Nanos since = stalls_.oldest(now);
  clients_->be_patient_until(has_load_ ? end_of_patience(since, now) : Nanos{0});
  lock.unlock();
  report(false);
  const bool is_stalled = since <= now - OpenStalls::notable;
  if (auto* handicapped = dynamic_cast<HasHandicaps*>(&cluster);
      handicapped != nullptr && std::exchange(are_handicaps_lifted_, is_stalled) != is_stalled)
    handicapped->lift_handicaps(is_stalled);
  if (since > now - worth_a_look) return;
  for (const Node& node : cluster.nodes())
    if (cluster.status(node).life == Life::gone) {
      const std::lock_guard again(mutex_);
      stalls_.forget(node.name);
    }
} catch (const EnvironmentError&) { return; }  // A lost machine ends the run without a verdict.

bool StallWatch::awaits_node(Nanos failing_at) const {
  const std::lock_guard lock(mutex_);
  return stalls_.awaits_node(failing_at, run_.now());
}

bool StallWatch::report(bool is_over) {
  std::unique_lock lock(mutex_);
  std::vector<Incident> ended = stalls_.take(is_over);
  lock.unlock();
  const bool had_handicaps = dynamic_cast<HasHandicaps*>(&run_.setting.cluster) != nullptr;
  for (Incident& stall : ended) {
    // Others run such a cluster, and may have injected faults.
    if (run_.setting.cluster.is_existing() && !is_over) stall.kind = Incident::Kind::short_stall;
    if (stall.kind == Incident::Kind::short_stall)
      stall.text += std::string("; clients then waited beyond --op-timeout") +
                    (had_handicaps ? ", with true timers and quick links and disks" : "");
    stall.text = redacted(stall.text);
    run_.record(incident_journal, stall);
  }
  return !ended.empty();
}

bool StallWatch::end_load(bool was_cut_short) {
  {
    const std::lock_guard lock(mutex_);
    has_load_ = false;
    clients_->be_patient_until({});
  }
  report(false);
  return !was_cut_short && report(true);
}

std::jthread lift_handicaps_of_slow_start(Cluster& cluster) {
  auto* handicapped = dynamic_cast<HasHandicaps*>(&cluster);
  if (handicapped == nullptr) return {};
  return std::jthread([handicapped](const std::stop_token& stop) {
    if (!sleep_for(2 * OpenStalls::notable, stop)) return;
    handicapped->lift_handicaps(true);
    sleep_until(Deadline::max(), stop);
    handicapped->lift_handicaps(false);
  });
}

}  // namespace clew
