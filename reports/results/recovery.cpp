#include "reports/results/recovery.h"

#include <algorithm>
#include <array>
#include <optional>
#include <set>
#include <unordered_map>

#include "harness/fault_effects.h"
#include "harness/fault_state/fault_index.h"
#include "reports/wording.h"

namespace clew {
namespace {

constexpr Nanos progress_patience = RecoveryScan::progress_patience;

// The anomalies in which the cluster or a node is out of service for good.
constexpr std::array<std::string_view, 4> lasting_outages{"no-recovery", "no-rejoin", "no-restart",
                                                          "cannot-restart"};

using Progress = RecoveryScan::Progress;
using ProgressLog = RecoveryScan::ProgressLog;

bool breaks_something(const FaultRecord& fault) {
  return fault.verified && fault.applied != never && !effects_of(fault).observes_only;
}

FaultIndex disturbing(const std::vector<FaultRecord>& faults) {
  return {faults, [](const FaultRecord& fault) { return !effects_of(fault).observes_only; }};
}

FaultImpact impact_of(const FaultRecord& fault, const FaultIndex& faults, const ProgressLog& log) {
  FaultImpact impact{.id = fault.id};
  if (const auto first = log.first_after(fault.applied); first && *first < fault.healed)
    impact.progress_after = *first - fault.applied;
  if (fault.healed == never) return impact;
  const auto first = log.first_after(fault.healed);
  // Who asked for a moment only cannot tell that there was no progress.
  impact.tried_after_heal = first || log.last_try >= fault.healed + progress_patience;
  if (first) impact.recovered_after = *first - fault.healed;
  impact.alone =
      !faults.others_in_force(fault) && first.value_or(log.last_try) <= faults.next_begin(fault);
  return impact;
}

// ---- The claim ----

// One service of a node: the others run.
bool hit_services_only(const Value& hit) {
  const Value* nodes = hit.is_object() ? hit.find("nodes") : nullptr;
  if (nodes == nullptr || !nodes->is_list()) return false;
  const Value::List& list = nodes->as_list();
  return std::any_of(list.begin(), list.end(), [](const Value& name) {
    return name.is_text() && name.as_text().find('/') != std::string::npos;
  });
}

// From one end of its time to the other: nodes that are killed again and again run meanwhile.
bool keeps_nodes_down(const FaultRecord& fault) {
  const FaultEffects effects = effects_of(fault);
  return breaks_something(fault) && effects.stops_nodes && !effects.intermittent &&
         !hit_services_only(fault.hit);
}

// Whether the node may run although `pause` stopped its server: another fault may have
// ended that server meanwhile, and started a new one. What killed or powered off a node
// keeps it down whatever the others do, see Downs.
bool may_be_replaced(const FaultRecord& pause, const std::string& node, const FaultIndex& faults,
                     Nanos when) {
  return std::ranges::any_of(
      faults.in_force(pause.applied - Nanos{1}, when), [&](const FaultRecord* other) {
        if (!effects_of(*other).restarts_servers) return false;
        const std::vector<std::string> hit = nodes_hit(other->hit);
        return hit.empty() || std::find(hit.begin(), hit.end(), node) != hit.end();
      });
}

// A stretch in which the same nodes were down.
struct Stillness {
  Nanos from{}, to{};
  std::size_t down = 0;
  bool undisturbed = true;  // By faults that take no node down.
};

// What is known of the nodes right after `still.from`.
void fill(Stillness& still, const FaultIndex& faults) {
  std::set<std::string> down;
  for (const FaultRecord* in_force : faults.in_force(still.from, still.from)) {
    const FaultRecord& fault = *in_force;
    // While it heals, or before it is known to have been applied, nobody knows.
    const bool known =
        keeps_nodes_down(fault) && fault.applied <= still.from && fault.healing > still.from;
    still.undisturbed = still.undisturbed && known;
    if (!known) continue;
    for (const std::string& node : nodes_hit(fault.hit)) {
      if (effects_of(fault).freezes && may_be_replaced(fault, node, faults, still.from)) {
        still.undisturbed = false;  // It may still hold its links.
      } else {
        down.insert(node);
      }
    }
  }
  still.down = down.size();
}

std::vector<Stillness> stretches(const std::vector<Nanos>& steps, const FaultIndex& faults,
                                 Nanos end) {
  std::set<Nanos> edges{Nanos{0}, end};
  edges.insert(steps.begin(), std::ranges::lower_bound(steps, end));
  std::vector<Stillness> out;
  for (auto it = edges.begin(); std::next(it) != edges.end(); ++it) {
    Stillness still{.from = *it, .to = *std::next(it)};
    fill(still, faults);
    out.push_back(still);
  }
  return out;
}

void check_claim(Recovery& recovery, const std::vector<Stillness>& stills, const ProgressLog& log,
                 std::size_t nodes) {
  for (const Stillness& still : stills) {
    const auto end = log.acknowledged.end();
    auto it = std::ranges::lower_bound(log.acknowledged, still.from, {}, &Progress::done);
    while (it != end && it->invoked <= still.from) ++it;
    const bool progress = it != end && it->done < still.to;
    if (still.down > nodes / 2) {
      ++recovery.majority_down;
      if (progress)
        recovery.broken_claims.push_back("acknowledged at " + at_second(it->done) + " while " +
                                         std::to_string(still.down) + " of " +
                                         std::to_string(nodes) + " nodes were down");
    } else if (still.down > 0 && still.undisturbed) {
      const bool due = still.to - still.from >= progress_patience;
      if (progress || due) ++recovery.minority_down;
      if (!progress && due)
        recovery.broken_claims.push_back("no progress from " + at_second(still.from) + " to " +
                                         at_second(still.to) + " although only " +
                                         std::to_string(still.down) + " of " +
                                         std::to_string(nodes) + " nodes were down");
    }
  }
}

}  // namespace

std::optional<Nanos> RecoveryScan::ProgressLog::first_after(Nanos step) const {
  const auto it = std::ranges::lower_bound(acknowledged, step, {}, &Progress::done);
  if (it == acknowledged.end()) return std::nullopt;
  return it->done;
}

std::size_t nodes_of_claim(const Results& results) {
  const bool is_on_all_nodes = std::ranges::all_of(results.groups, [&](const GroupSummary& it) {
    return it.replicas.empty() ? results.nodes.size() <= 3
                               : it.replicas.size() == results.nodes.size();
  });
  return results.roles.empty() && is_on_all_nodes ? results.nodes.size() : 0;
}

RecoveryScan::RecoveryScan(const std::vector<FaultRecord>& faults, std::size_t nodes)
    : faults_(faults), nodes_(nodes) {
  for (const FaultRecord& fault : faults)
    steps_.insert(steps_.end(), {fault.due, fault.applied, fault.healing, fault.healed});
  std::ranges::sort(steps_);
}

void RecoveryScan::see(const ClientEvent& event) {
  if (faults_.empty()) return;
  if (event.changes) add(changing_, event);
  if (changing_.last_try == Nanos{0}) add(all_, event);
}

void RecoveryScan::add(ProgressLog& log, const ClientEvent& event) const {
  if (event.op.kind == Kind::invoke) log.last_try = std::max(log.last_try, event.op.time);
  if (event.op.kind != Kind::ok) return;
  const Progress progress{event.invocation.time, event.op.time};
  const std::size_t before = log.done_after + log.invoked_after;
  while (log.done_after < steps_.size() && steps_[log.done_after] <= progress.done)
    ++log.done_after;
  while (log.invoked_after < steps_.size() && steps_[log.invoked_after] < progress.invoked)
    ++log.invoked_after;
  if (log.done_after + log.invoked_after > before) log.acknowledged.push_back(progress);
}

Recovery RecoveryScan::result() const {
  Recovery recovery;
  if (faults_.empty()) return recovery;
  const ProgressLog& log = changing_.last_try > Nanos{0} ? changing_ : all_;
  const FaultIndex index = disturbing(faults_);
  for (const FaultRecord& fault : faults_)
    if (breaks_something(fault)) recovery.faults.push_back(impact_of(fault, index, log));
  if (nodes_ > 0) check_claim(recovery, stretches(steps_, index, log.last_try), log, nodes_);
  return recovery;
}

std::vector<RecoveryTime> recovery_times(const Results& results) {
  std::vector<RecoveryTime> times;
  const FaultIndex index = disturbing(results.faults);
  std::unordered_map<std::string_view, const FaultRecord*> by_id;
  for (const FaultRecord& fault : results.faults) by_id.emplace(fault.id, &fault);
  for (const FaultImpact& impact : results.recovery.faults) {
    if (!impact.tried_after_heal) continue;
    const FaultRecord* fault = by_id[impact.id];
    if (fault == nullptr || index.others_in_force(*fault)) continue;
    const Nanos next = index.next_begin(*fault);
    const Nanos quiet = next == never ? never : next - fault->healed;
    const bool reached = impact.recovered_after != never && impact.recovered_after <= quiet;
    times.push_back({impact.id, reached ? impact.recovered_after : quiet, reached});
  }
  return times;
}

std::optional<RecoveryTime> slowest_recovery(const Results& results) {
  const std::vector<RecoveryTime> times = recovery_times(results);
  const auto slowest = std::max_element(
      times.begin(), times.end(), [](const RecoveryTime& a, const RecoveryTime& b) {
        return std::pair(a.time, !a.reached) < std::pair(b.time, !b.reached);
      });
  if (slowest != times.end() && slowest->time == never) return *slowest;
  for (const RuledFinding& finding : results.findings)
    if (std::ranges::count(lasting_outages, finding.anomaly) > 0)
      return RecoveryTime{.time = never, .reached = false, .stuck_node = finding.node};
  if (slowest == times.end()) return std::nullopt;
  return *slowest;
}

std::string recovery_text(const RecoveryTime& recovery) {
  if (recovery.after.empty())
    return (recovery.stuck_node.empty() ? "the cluster" : plain(recovery.stuck_node, 40)) +
           " did not recover";
  const std::string after = " after " + plain(recovery.after, 60);
  if (recovery.reached) return format_duration(recovery.time) + after;
  if (recovery.time == never) return "writes stopped succeeding" + after + " was healed";
  return "no write succeeded in the " + format_duration(recovery.time) + " between the heal of " +
         plain(recovery.after, 60) + " and the next fault";
}

}  // namespace clew
