#include "harness/run/survivors.h"

#include <algorithm>

#include "harness/capabilities/client_port.h"
#include "harness/error.h"
#include "harness/fault_effects.h"
#include "nemesis/executor/executor.h"

namespace clew {

Survivors::Survivors(LiveRun& run)
    : run_(run), hook_(run.setting.cluster.before_each_start([this](const Node& server) {
        const std::lock_guard lock(mutex_);
        last_starts_[server.name] = Clock::now();
      })) {}

void Survivors::on(const FaultEvent& event) {
  const FaultRecord& fault = event.fault;
  const FaultEffects effects = effects_of(fault);
  const Value* victims = fault.hit.is_object() ? fault.hit.find("nodes") : nullptr;
  if (!fault.verified || !effects.stops_nodes || effects.intermittent || victims == nullptr ||
      !victims->is_list() || has_flag(fault, "first-process"))
    return;
  const std::lock_guard lock(mutex_);
  // A single service is listed as "n1/sentinel", and so matches no node.
  for (const Value& name : victims->as_list()) {
    if (!name.is_text()) continue;
    const Victim victim{name.as_text(), fault.id};
    if (fault.healing == never) {
      outages_.try_emplace(victim, Outage{std::min(fault.due, fault.applied), run_.now()});
    } else {
      outages_.erase(victim);
    }
  }
  has_outages_ = !outages_.empty();
}

void Survivors::see_success(const Op& done, Nanos invoked, bool is_server_certain) try {
  if (!has_outages_) return;
  std::vector<Victim> suspects;
  std::unique_lock lock(mutex_);
  for (const auto& [victim, outage] : outages_)
    if (victim.first == done.server() && outage.verified < invoked) suspects.push_back(victim);
  lock.unlock();
  for (const Victim& victim : suspects)
    if (is_in_force(victim, done.time) && (is_server_certain || still_listens(victim))) {
      const std::lock_guard counting(mutex_);
      ++successes_[victim];
    }
} catch (const EnvironmentError&) { return; }  // A lost machine ends the run anyway.

// No event tells that a heal has begun, or that another fault has replaced the victim.
bool Survivors::is_in_force(const Victim& victim, Nanos time) {
  const Cluster& cluster = run_.setting.cluster;
  const auto is_unhealed = [&](const std::vector<FaultRecord>& faults) {
    const auto fault = std::ranges::find(faults, victim.second, &FaultRecord::id);
    return fault != faults.end() && time < fault->healing;
  };
  const auto runs = [&](const Node& it) { return cluster.status(it).life == Life::running; };
  if (!run_.test_faults(is_unhealed) ||
      std::ranges::any_of(cluster.servers(cluster.node(victim.first)), runs))
    return false;
  const std::lock_guard lock(mutex_);
  const auto outage = outages_.find(victim);
  return outage != outages_.end() && last_starts_[victim.first] < run_.zero() + outage->second.due;
}

// The kernel accepts connections for a frozen server too, so this tells nothing about a pause.
bool Survivors::still_listens(const Victim& victim) {
  constexpr auto dial_patience = std::chrono::milliseconds(200);
  const auto* system = dynamic_cast<const HasClientPort*>(&run_.setting.system);
  if (system == nullptr || system->client_port() == 0) return false;
  std::unique_lock lock(mutex_);
  auto outage = outages_.find(victim);
  if (outage == outages_.end()) return false;
  if (std::exchange(outage->second.is_dialed, true)) return outage->second.listens;
  lock.unlock();
  Cluster& cluster = run_.setting.cluster;
  const Node& node = cluster.node(victim.first);
  const auto is_gone = [&](const Node& it) { return cluster.status(it).life == Life::gone; };
  std::string why;
  const bool listens =
      std::ranges::all_of(cluster.servers(node), is_gone) &&
      cluster.dial(node, system->client_port(), Clock::now() + dial_patience, why) &&
      is_in_force(victim, run_.now());
  lock.lock();
  outage = outages_.find(victim);
  if (outage != outages_.end()) outage->second.listens = listens;
  return listens;
}

void Survivors::refute(FaultExecutor& faults) {
  std::unique_lock lock(mutex_);
  const auto successes = std::exchange(successes_, {});
  lock.unlock();
  for (const auto& [victim, count] : successes) {
    const auto& [node, id] = victim;
    const std::string why = node + " still acknowledged " + std::to_string(count) +
                            (count == 1 ? " operation" : " operations") +
                            ", so a process of it is out of clew's reach";
    faults.refute(id, why);
    run_.report(Incident::Kind::failed_fault, id + " did not take effect: " + why);
  }
}

}  // namespace clew
