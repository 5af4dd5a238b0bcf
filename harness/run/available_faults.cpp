#include "harness/run/available_faults.h"

#include <algorithm>

#include "harness/error.h"
#include "harness/roles.h"
#include "harness/run/fault_limits.h"
#include "harness/util/nearest.h"
#include "harness/verbs.h"
#include "nemesis/rounds/round_kind.h"
#include "nemesis/rounds/tuning.h"
#include "nemesis/schedule/optional_steps.h"
#include "nemesis/schedule/plan.h"
#include "nemesis/schedule/recovery_check.h"
#include "nemesis/schedule/scenarios.h"
#include "workloads/workload.h"

namespace clew {
namespace {

using rounds::AvailableFaults;
namespace tuning = rounds::tuning;
using IsPossible = std::function<bool(const FaultRecord&)>;

std::vector<FaultSpec> usual_specs() {
  std::vector<FaultSpec> specs;
  for (const auto& [name, entry] : FaultRegistry::instance().entries())
    if (make_fault({.fault = std::string(name)})->in_all() ||
        std::ranges::count(tuning::beyond_all, name) > 0)
      specs.push_back({.fault = std::string(name), .of_all = true});
  return specs;
}

void add_faults(AvailableFaults& available, const FaultSpec& spec, const IsPossible& is_possible) {
  std::vector<std::string> kinds = make_fault({.fault = spec.fault})->drawn_kinds();
  if (kinds.empty() || !spec.kind.empty()) kinds = {spec.kind};
  for (const std::string& kind : kinds) {
    const FaultRecord plan{.fault = spec.fault, .kind = kind};
    if (!is_possible(plan) ||
        (spec.kind.empty() && !kind.empty() && effects_of(plan).corrupts_data))
      continue;
    auto same = std::ranges::find(available.faults, spec.fault,
                                  [](const auto& it) { return it.front().fault; });
    if (same == available.faults.end()) same = available.faults.emplace(same);
    same->push_back({.fault = spec.fault, .kind = kind, .target = spec.target});
  }
}

void add_scenarios(AvailableFaults& available, const FaultSpec& spec, const FaultLimits& limits) {
  if (!spec.kind.empty()) {
    if (!is_experiment(spec.kind) && !limits.why_not_steps_of(spec.kind))
      available.scenarios.push_back(spec.kind);
    return;
  }
  std::vector<std::string> names = limits.playable();
  std::erase_if(names, is_regression);
  std::ranges::copy(scenarios_to_play(names, available.checks_recovery),
                    std::back_inserter(available.scenarios));
}

// A target that the user has named must stay.
std::vector<FaultSpec> open_specs(const AvailableFaults& available,
                                  std::span<const char* const> names) {
  std::vector<FaultSpec> specs;
  for (const char* name : names)
    for (const AvailableFaults::Faults& each : available.faults)
      for (const FaultSpec& spec : each)
        if (spec.fault == name && spec.target.empty()) specs.push_back(spec);
  return specs;
}

void add_unobservable(AvailableFaults& available, const LogPatterns& log) {
  for (const auto& [name, pattern] : {std::pair{"snapshot-taken", log.snapshot_taken},
                                      {"snapshot-transfer", log.snapshot_transfer},
                                      {"snapshot-installed", log.snapshot_installed},
                                      {"log-truncated", log.log_truncated}})
    if (pattern.empty()) available.unobservable.emplace_back(name);
}

}  // namespace

AvailableFaults available_faults(const RunOptions& test, const System& system,
                                 const Cluster& cluster) {
  const auto workload = make_workload(test.workload, test.workload_options);
  const FaultLimits limits(test, system, cluster);
  std::vector<std::string> nodes = test.nodes;
  nodes.resize(count_store_nodes(system.facts().roles, nodes.size()));
  const IsPossible is_possible = [&](const FaultRecord& plan) {
    return !limits.why_not(plan) && !effects_of(plan).writes_large_values &&
           (test.simulated || !needs_piped_logs(plan));
  };
  AvailableFaults available{
      .nodes = nodes,
      .omitted_steps = optional_steps([&](const FaultRecord& step) {
        return limits.why_not(step) || (demands_recovery(step) && !limits.checks_recovery());
      }),
      .has_leader = dynamic_cast<const HasPrimary*>(&system) != nullptr,
      .keeps_writes = system.promise(true).level != Guaranteed::lost_writes,
      .has_large_values = limits.has_large_values(),
      .restart_shortens_log = system.facts().drops_log_on_restart &&
                              !system.facts().log_patterns.snapshot_taken.empty(),
      .may_pause_clients =
          !test.is_given("nemesis") && nodes.size() > 1 && is_possible({.fault = "client-pause"}),
      .may_ask = has_registers(workload->verbs())};
  add_unobservable(available, system.facts().log_patterns);
  available.roles = system.facts().roles;
  available.takes_snapshots = !contains(system.facts().lacks, "snapshots");
  available.has_fine_events = cluster.why_not(Need::stall_threads).empty();
  available.reports_fsyncs = limits.no_lossy_disks().empty();
  available.checks_recovery = limits.checks_recovery();

  std::vector<FaultSpec> specs;
  if (test.is_given("nemesis") && test.nemesis != "all" && test.nemesis != "swarm")
    specs = parse_nemesis(test.nemesis, test.nodes);
  std::erase_if(specs, [&](const FaultSpec& it) {
    if (it.fault != scenario_class || rounds::generated_round(it.kind) == nullptr) return false;
    available.named_rounds.push_back(it.kind);
    return true;
  });
  const bool names_rounds = !available.named_rounds.empty();
  const bool is_named =
      names_rounds ? std::ranges::any_of(
                         specs, [](const FaultSpec& it) { return it.fault != scenario_class; })
                   : test.is_given("nemesis") && test.nemesis != "all" && test.nemesis != "swarm";
  available.are_faults_named = is_named;
  if (!is_named) std::ranges::copy(usual_specs(), std::back_inserter(specs));
  if (!is_named && !names_rounds)
    specs.push_back({.fault = std::string(scenario_class), .of_all = true});
  for (const FaultSpec& spec : specs) {
    if (spec.fault != scenario_class)
      add_faults(available, spec, is_possible);
    else if (available.has_leader)
      add_scenarios(available, spec, limits);
  }
  available.may_compact = !open_specs(available, std::array{"compact"}).empty();
  available.replacing = open_specs(available, std::array{"membership"});
  const bool transfers = std::erase_if(available.replacing, [](const FaultSpec& spec) {
                           return spec.kind == "transfer";
                         }) > 0;
  available.failing = open_specs(available, std::array{"disk"});
  available.may_elect = !is_named && nodes.size() > 2 && is_possible({.fault = "elect"});
  // Clients break nothing, so they may do this whatever faults are named.
  available.may_flood = !available.faults.empty() && is_possible({.fault = "flood"});
  available.may_stop_clients = is_possible({.fault = "client-pause"});
  available.may_idle = is_possible({.fault = "write-pause"});
  available.may_delete = available.may_ask && contains(system.speaks(), "delete");
  if (const auto* members = dynamic_cast<const HasMembership*>(&system);
      members != nullptr && (members->starts_before_add() || members->can(MemberChange::learner)))
    available.fewest_voters = 1;
  available.batches_requests = system.batches_requests();
  if (available.may_flood) available.loads = {{.fault = "flood"}};
  if (available.may_flood && available.has_large_values)
    available.loads.push_back({.fault = "large-values"});
  available.upkeep = open_specs(available, tuning::upkeep);
  available.slowing = open_specs(available, tuning::slowing);
  available.crashing = open_specs(available, tuning::crashing);
  available.delaying = open_specs(available, tuning::delaying);
  if (available.has_leader && nodes.size() > 2) {
    available.deposing = open_specs(available, tuning::deposing);
    available.may_transfer = transfers;
  }
  for (const std::string& name : available.named_rounds)
    if (const std::string lacking = rounds::generated_round(name)->lacks(available);
        !lacking.empty())
      throw UsageError("--nemesis: scenario:" + name + " needs " + lacking + "; leave it out");
  return available;
}

}  // namespace clew
