#include "harness/run/fault_limits.h"

#include <algorithm>
#include <utility>

#include "harness/fault_effects.h"
#include "harness/fault_uses.h"
#include "harness/roles.h"
#include "harness/systems/features.h"
#include "harness/util/nearest.h"
#include "harness/verbs.h"
#include "nemesis/rounds/draft.h"
#include "nemesis/schedule/optional_steps.h"
#include "nemesis/schedule/plan.h"
#include "nemesis/schedule/recovery_check.h"
#include "nemesis/schedule/scenarios.h"
#include "nemesis/targets.h"
#include "workloads/workload.h"

namespace clew {
namespace {

// The links and disks of ordinary machines can do less.
bool needs_the_lab(const FaultRecord& entry) {
  const std::vector<Need> needs = make_fault(entry)->needs();
  return needs_lossy_disks(entry) || std::any_of(needs.begin(), needs.end(), [](Need need) {
           return need == Need::hold_links || need == Need::shape_links ||
                  need == Need::reset_connections || need == Need::unused_addresses;
         });
}

// Any node of a system without a leader is as good as a follower.
bool needs_leader(const FaultRecord& step) {
  return TargetParts(step.target).has("leader") || step.on.event == trigger_event::leader ||
         step.until.event == trigger_event::leader;
}

Untested too_few_nodes() { return {.why = "too few nodes", .enable = "--nodes 5"}; }

bool needs_lacking_feature(const std::string& scenario, const SystemFacts& facts) {
  if (facts.lacks.empty()) return false;
  const ScenarioTraits traits = scenario_traits(scenario);
  if ((contains(facts.lacks, "leader") || contains(facts.lacks, "failover")) &&
      std::ranges::any_of(required_steps(scenario), needs_leader))
    return true;
  return (traits.needs_snapshot && lacks(facts, "snapshot-installed")) ||
         std::ranges::any_of(traits.aims,
                             [&](const std::string& aim) { return lacks(facts, aim); }) ||
         std::ranges::any_of(required_steps(scenario), [&](const FaultRecord& step) {
           return lacks(facts, step.fault) ||
                  (step.on.event == trigger_event::reached && lacks(facts, step.on.match));
         });
}

}  // namespace

FaultLimits::FaultLimits(const RunOptions& options, const System& system, const Cluster& cluster)
    : options_(options),
      system_(system),
      cluster_(cluster),
      no_lossy_disks_(options.over_ssh ? "scenarios use no faulty disks over SSH"
                                       : cluster.why_not(Need::lossy_disks)) {
  const auto workload = make_workload(options.workload, options.workload_options);
  clients_hold_leases_ = changes(workload->verbs(), "release");
  has_registers_ = has_registers(workload->verbs());
  has_large_values_ = workload->allow_large(system.largest_value());
}

bool FaultLimits::checks_recovery() const {
  return dynamic_cast<const HasPrimary*>(&system_) != nullptr &&
         system_.promise(true).level != Guaranteed::lost_writes &&
         !why_not(recovery_check(1, false, {}));
}

std::optional<Untested> FaultLimits::why_not(const FaultRecord& step) const {
  const auto fault = make_fault(step);
  if (const std::string why = fault->why_not(system_, step.kind); !why.empty())
    return Untested{.why = "the system does not support " + step.fault + ": " + why};
  if (dynamic_cast<const HasPrimary*>(&system_) == nullptr && needs_leader(step))
    return Untested{.why = "the system names no leader"};
  if (effects_of(step).restarts_servers && !uses_of(step).needs_no_persistence &&
      !options_.is_given("nemesis") && contains(system_.facts().lacks, "persistence"))
    return Untested{.why = "a server that restarts has lost its state", .enable = "--nemesis all"};
  if (effects_of(step).clock_skew && !options_.is_given("nemesis") &&
      contains(system_.facts().lacks, "skew-tolerance"))
    return Untested{.why = "the system needs synchronized clocks", .enable = "--nemesis all"};
  if (effects_of(step).partial_network && contains(system_.facts().lacks, "failover"))
    return Untested{.why = "the system does not fail over"};
  // One node has no links, and two have no member to spare.
  const std::size_t nodes = count_store_nodes(system_.facts().roles, options_.nodes.size());
  if (!fault->why_not_on(nodes).empty() || (nodes < 2 && rounds::takes_target(step, "n1->n2")) ||
      (nodes < 3 && effects_of(step).changes_membership))
    return too_few_nodes();
  if (options_.over_ssh && needs_the_lab(step))
    return Untested{.why = "they need the lab's links or disks", .enable = "a run without SSH"};
  if (!no_lossy_disks_.empty() && needs_lossy_disks(step)) return Untested{.why = no_lossy_disks_};
  // A paused client loses its leases through no fault of the system.
  if ((clients_hold_leases_ && effects_of(step).pauses_clients) ||
      (effects_of(step).pauses_writes && options_.workload != "register"))
    return Untested{.why = "this workload cannot pause", .enable = "--workload register"};
  // Its target and its parameters can be changed to fit.
  const FaultRecord plain{
      .fault = step.fault, .kind = step.kind, .on = step.on, .until = step.until};
  if (std::string why = why_impossible(plain, cluster_, system_);
      !why.empty() && !why_impossible(step, cluster_, system_).empty())
    return Untested{.why = std::move(why)};
  return std::nullopt;
}

// Of those that it cannot do without.
std::optional<Untested> FaultLimits::why_not_steps_of(const std::string& scenario) const {
  std::vector<FaultRecord> steps = required_steps(scenario);
  if (!no_lossy_disks_.empty()) spare_disks(steps);
  spare_large_values(steps);
  for (const FaultRecord& step : steps)
    if (auto obstacle = why_not(step)) return obstacle;
  return std::nullopt;
}

std::optional<Untested> FaultLimits::why_not(const std::string& scenario) const {
  if (needs_lacking_feature(scenario, system_.facts()))
    return Untested{.why = "the system has no such feature"};
  if (auto obstacle = why_not_steps_of(scenario)) return obstacle;
  const std::vector<NodeRole> roles = system_.facts().roles;
  if (count_leading_nodes(roles, options_.nodes.size()) < 5 &&
      scenario_traits(scenario).needs_two_spare_nodes)
    return roles.empty() ? too_few_nodes() : Untested{.why = "the leader's role has too few nodes"};
  return std::nullopt;
}

std::vector<std::string> FaultLimits::playable() const {
  std::vector<std::string> names = scenario_names();
  std::erase_if(names, [this](const std::string& name) { return why_not(name).has_value(); });
  return names;
}

std::vector<Untested> FaultLimits::untested() const {
  std::vector<Untested> gaps;
  for (const std::string& name : scenario_names()) {
    const std::optional<Untested> obstacle = why_not(name);
    if (!obstacle || needs_lacking_feature(name, system_.facts())) continue;
    auto same = std::ranges::find(gaps, obstacle->why, &Untested::why);
    if (same == gaps.end()) same = gaps.insert(same, *obstacle);
    same->what += (same->what.empty() ? "scenario " : ", ") + name;
    same->code = gap_code::scenarios;
  }
  return gaps;
}

}  // namespace clew
