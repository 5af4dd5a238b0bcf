#include "harness/run/slow_system.h"

#include <algorithm>

#include "harness/fault_effects.h"
#include "harness/run/manual_recovery.h"

namespace clew {
namespace {

constexpr Nanos recovery_poll = std::chrono::milliseconds(50);
constexpr Nanos slow_restart = std::chrono::seconds(2), slow_start = std::chrono::seconds(3);
constexpr Nanos shortest_outage = std::chrono::seconds(1);
constexpr int run_time_per_outage = 4;  // The outage of the last fault comes on top.
// Or one long outage would hold back all other faults of the run.
constexpr Nanos ample_service = std::chrono::seconds(3);

bool has_fault_in_force(const std::vector<FaultRecord>& faults) {
  return std::ranges::any_of(faults, [](const FaultRecord& it) {
    return it.due != never && it.healed == never && it.error.empty();
  });
}

}  // namespace

// One that needs an operator after it has lost its majority is slow on any machine.
bool SlowSystem::starts_slowly(const System& system, Nanos start) {
  return start >= slow_start || dynamic_cast<const HasManualRecovery*>(&system) != nullptr;
}

void SlowSystem::await_recovery(const std::stop_token& stop) {
  if (restart_time() < slow_restart) return;
  while (run_.test_faults(has_fault_in_force))
    if (!sleep_for(recovery_poll, stop)) return;
  if (has_recovered()) return;
  ManualRecovery person(run_.setting.cluster, run_.setting.system);
  while (sleep_for(recovery_poll, stop) && !has_recovered()) {}
  for (const std::string& help : person.stop()) run_.report(Incident::Kind::manual_recovery, help);
}

Nanos SlowSystem::restart_time() const {
  const std::optional<Calibration> measured = run_.calibration();
  if (measured && measured->restart > Nanos{0}) return measured->restart;
  return starts_slowly(run_.setting.system, start_) ? std::max(start_, slow_start) : Nanos{0};
}

bool SlowSystem::has_recovered() const {
  const Nanos now = run_.now(), restart = restart_time();
  const std::lock_guard lock(mutex_);
  return last_write_ >= last_heal_ &&
         (outages_ * run_time_per_outage <= now || serving_since_ + ample_service <= last_write_) &&
         std::ranges::all_of(starting_, [&](const auto& it) { return it.second + restart <= now; });
}

void SlowSystem::on(const OperationEvent& event) {
  if (event.op.kind != Kind::ok) return;
  const std::lock_guard lock(mutex_);
  starting_.erase(event.op.server());
  if (!event.is_write) return;
  if (const Nanos gap = event.op.time - std::exchange(last_write_, event.op.time);
      gap >= shortest_outage) {
    outages_ += gap;
    serving_since_ = last_write_;
  }
}

void SlowSystem::on(const FaultEvent& event) {
  const FaultRecord& fault = event.fault;
  if (fault.applied == never || fault.healed == never) return;
  const std::lock_guard lock(mutex_);
  // If no write has ever succeeded, the load may have none.
  if (last_write_ > Nanos{0}) last_heal_ = std::max(last_heal_, fault.healed);
  if (effects_of(fault).restarts_servers)
    for (const std::string& server : nodes_hit(fault.hit))
      starting_[server.substr(0, server.find('/'))] = fault.healing;
}

}  // namespace clew
