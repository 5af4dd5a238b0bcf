#include "checkers/oracles/node_stalls.h"

#include <algorithm>

#include "checkers/oracles/excuses.h"
#include "checkers/oracles/overload.h"
#include "checkers/oracles/stall_limit.h"
#include "harness/fault_effects.h"
#include "harness/records/server_exit.h"

namespace clew {
namespace {

// A longer time without a write is an outage of the cluster, after which each node starts afresh.
constexpr Nanos longest_steady_gap = std::chrono::seconds(5);
// So many failures in a row, or successes for each other node meanwhile, are not bad luck.
constexpr std::size_t beyond_chance = 20;
// Where only the leader serves, a node never serves both just before and just after another.
constexpr Nanos shared_turn = std::chrono::seconds(2);
constexpr std::size_t enough_shared_turns = 3;

}  // namespace

NodeStalls::NodeStalls(const RunEvidence& run)
    : run_(run),
      // Elsewhere a write may fail for good reasons, such as a lock that another client holds.
      by_kind_(has_registers(run.verbs)),
      all_{.name = "request", .least_failures = 1},
      reads_{.name = "read", .least_failures = beyond_chance},
      writes_{.name = "write", .least_failures = beyond_chance} {
  for (const FaultRecord& fault : run.faults)
    if (!was_left_out(fault))
      faults_.emplace_back(std::min(fault.due, fault.applied), fault.healed);
  std::ranges::sort(faults_);
}

void NodeStalls::see(const ClientEvent& event) {
  const Op& op = event.op;
  if (op.kind == Kind::invoke || op.error == compare_failed || !run_.knows_all_faults) return;
  track_steadiness(event);
  count(op, all_);
  if (by_kind_ && (event.changes || event.shows)) count(op, event.changes ? writes_ : reads_);
}

void NodeStalls::track_steadiness(const ClientEvent& event) {
  const Nanos now = event.op.time;
  const bool had_fault = !faults_.empty() && faults_.front().first <= now;
  while (!faults_.empty() && faults_.front().second < now) faults_.pop_front();
  if (had_fault || now - last_write_ > longest_steady_gap) steady_since_ = never;
  if (had_fault || !event.changes || event.op.kind != Kind::ok) return;
  last_write_ = now;
  if (steady_since_ != never) return;
  steady_since_ = now;
  for (Requests* requests : {&all_, &reads_, &writes_})
    for (auto& [name, node] : requests->nodes) node.failures = node.successes_elsewhere = 0;
}

void NodeStalls::count(const Op& op, Requests& requests) {
  AtNode& node = requests.nodes[op.node];
  if (op.kind == Kind::ok) {
    if (found_ && stalled_ == &node) {
      found_->reason += "; it served again at " + format_duration(op.time);
      stalled_ = nullptr;
    }
    for (auto& [name, each] : requests.nodes) ++each.successes_elsewhere;
    const bool follows_another = std::exchange(requests.last_to_serve, &node) != &node;
    const bool is_shared =
        follows_another && steady_since_ != never && op.time - shared_turn < node.last_success;
    node = {.last_success = op.time, .shared_turns = node.shared_turns + (is_shared ? 1 : 0)};
    return;
  }
  ++node.failures;
  if (found_ || node.is_excused || !is_stalled(node, requests, op.time)) return;
  const Nanos since = std::max(steady_since_, node.last_success);
  node.is_excused = has_excuse(op, since);
  if (node.is_excused) return;
  stalled_ = &node;
  found_ = Verdict{
      .outcome = Outcome::invalid,
      .reason = op.node + " served no " + requests.name + " for " +
                format_duration(op.time - since) + " from " + format_duration(since) + " on ('" +
                op.error + "'), though no fault was active and other nodes served",
      .anomaly = node_stall_anomaly,
      .onset = Onset{.last_good = node.last_success, .first_symptom = since, .node = op.node}};
}

bool NodeStalls::is_stalled(const AtNode& node, const Requests& requests, Nanos now) const {
  const auto serves_with_others = [](const auto& each) {
    return each.second.shared_turns >= enough_shared_turns;
  };
  return std::max(steady_since_, node.last_success) <= now - stall_limit &&
         node.failures >= requests.least_failures &&
         node.successes_elsewhere >= beyond_chance * (requests.nodes.size() - 1) &&
         std::ranges::all_of(requests.nodes, serves_with_others);
}

bool NodeStalls::has_excuse(const Op& failure, Nanos since) const {
  std::vector<FaultRecord> earlier = run_.faults;
  std::erase_if(earlier, [&](const FaultRecord& fault) {
    return std::min(fault.due, fault.applied) > failure.time;
  });
  // An exit is an incident of its own, and nobody has restarted that server.
  const Nanos last_served = all_.nodes.at(failure.node).last_success;
  Nanos last_restart = Nanos::min();
  for (const FaultRecord& fault : earlier)
    if (effects_of(fault).restarts_servers && has_affected(fault, failure.node) &&
        fault.healed != never)
      last_restart = std::max(last_restart, fault.healed);
  const auto has_exited = [&](const ServerExit& exit) {
    return exit.node == failure.node && exit.time <= failure.time &&
           exit.time + longest_steady_gap >= last_served && exit.time > last_restart;
  };
  return is_excused_from_serving(failure.node, earlier) ||
         was_overloaded(since, failure.time, run_.cpu_waits) ||
         std::ranges::any_of(run_.records.all<ServerExit>(), has_exited);
}

std::optional<Verdict> NodeStalls::verdict(const History& /*outline*/) { return found_; }

}  // namespace clew
