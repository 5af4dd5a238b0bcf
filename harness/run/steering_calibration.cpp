// The first seconds of a steered run, which measure latency, elections and restarts.

#include <algorithm>

#include "harness/fault_effects.h"
#include "harness/fault_state/calibration_round.h"
#include "harness/roles.h"
#include "harness/run/steering.h"
#include "harness/util/nearest.h"

namespace clew {
namespace {

constexpr Nanos warm_up = std::chrono::milliseconds(500), sample_time = std::chrono::seconds(1);
constexpr Nanos longest_election = std::chrono::seconds(15);
constexpr Nanos longest_restart = std::chrono::seconds(10);
// Election timeouts are random, so a quick system is measured twice.
constexpr Nanos quick_failover = std::chrono::milliseconds(1500);
// Unless it is so quick that no scenario would be scaled anyway.
constexpr Nanos unscaled_election = std::chrono::milliseconds(200);
constexpr Nanos status_timeout = std::chrono::milliseconds(250);

}  // namespace

// A leader that keeps its data in memory is paused instead. Without a leader, it hits any node that
// has clients.
FaultRecord Steering::kill_of_leader(int number) const {
  const SystemFacts facts = system_.facts();
  const bool has_leader = available_.has_leader, kills = !contains(facts.lacks, "persistence");
  const NodeRole* role = client_role(facts.roles);
  const std::string any = role == nullptr ? "one" : "one@" + role->name;
  const std::string id = std::string(calibration_scenario) + "#" + std::to_string(number) +
                         (has_leader ? "/leader" : "/node");
  FaultRecord kill =
      until_failover(id, kills ? "kill" : "pause", has_leader ? "leader" : any, longest_outage());
  if (!has_leader || !spec_.exam.is_open(kills ? "leader-killed" : "leader-paused"))
    kill.planned_heal = longest_election;
  kill.planned = next_millisecond();
  kill.planned_heal += kill.planned;
  return kill;
}

// The workload's own writes must succeed too, and their cold start is no measure.
bool Steering::await_first_write(const std::stop_token& stop) {
  LoadController& load = feedback_.load;
  load.await_write_after(Nanos{0});
  while (!load.calibration() && !load.write_acknowledged())
    if (!sleep_for(status_interval, stop)) return false;
  return true;
}

Calibration Steering::measure(const std::stop_token& stop) {
  LoadController& load = feedback_.load;
  if (!await_first_write(stop)) return {};
  sleep_for(warm_up, stop);
  Measured measured;
  // Again if the rate has changed, or may yet.
  for (bool is_stale = true; is_stale && !stop.stop_requested();) {
    const double rate = load.rate();
    load.take_sample(run_.now());
    sleep_for(sample_time, stop);
    measured = load.take_sample(run_.now());
    is_stale = load.rate() != rate || load.is_fitting(run_.now());
  }
  if (calibrate(measured, load.rate(), spec_.calibrates_rate).rate < spec_.rate)
    load.see_saturation();
  int samples = 0;
  for (int number = 1; number <= 2 && measured.election + measured.restart < quick_failover;
       ++number) {
    // The first victim may still be starting, although another node has served its clients.
    if (number > 1 && waits_.hold_back) waits_.hold_back(stop);
    if (has_missed_writes_ || !await_calm({}, stop)) break;
    see_leaders_of_groups();
    const FaultRecord kill = play({kill_of_leader(number)}, stop).front();
    const std::optional<Nanos> acknowledged = load.write_acknowledged();
    // Some clusters need every node.
    if (kill.applied == never || !acknowledged || has_missed_writes_) break;
    measured.election += *acknowledged - kill.applied;
    measured.restart += await_restart(kill, stop);
    ++samples;
    if (measured.election < unscaled_election) break;
  }
  measured.election /= std::max(samples, 1);
  measured.restart /= std::max(samples, 1);
  return calibrate(measured, load.rate(), spec_.calibrates_rate);
}

// Zero if the node never reports: then it says nothing about the system's speed.
Nanos Steering::await_restart(const FaultRecord& kill, const std::stop_token& stop) const {
  auto* primary = dynamic_cast<HasPrimary*>(&system_);
  const std::string server = nodes_hit(kill.hit).at(0);
  const Node& node = cluster_.node(server.substr(0, server.find('/')));
  while (kill.healing != never &&
         run_.now() < kill.healing + std::max(longest_restart, system_.facts().slowest_start)) {
    if (primary != nullptr
            ? primary->leadership(cluster_, node, Clock::now() + status_timeout).has_value()
            : !contains(feedback_.service.silent_since(kill.healing), node.name))
      return run_.now() - kill.healing;
    if (!sleep_for(status_interval, stop)) break;
  }
  return {};
}

}  // namespace clew
