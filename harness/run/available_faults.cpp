// The part of FaultLimits that applies its limits to --nemesis.

#include <algorithm>
#include <iterator>

#include "harness/capabilities/simulated_faults.h"
#include "harness/error.h"
#include "harness/fault_uses.h"
#include "harness/roles.h"
#include "harness/run/fault_limits.h"
#include "harness/util/nearest.h"
#include "nemesis/rounds/round_kind.h"
#include "nemesis/schedule/optional_steps.h"
#include "nemesis/schedule/plan.h"
#include "nemesis/schedule/recovery_check.h"
#include "nemesis/schedule/scenarios.h"

namespace clew {
namespace {

using rounds::AvailableFaults;
using Specs = std::vector<FaultSpec>;

bool is_scenario(const FaultSpec& spec) { return spec.fault == scenario_class; }

Specs all_faults() {
  Specs specs;
  for (const auto& [name, entry] : FaultRegistry::instance().entries())
    specs.push_back({.fault = std::string(name)});
  return specs;
}

// One for each kind that is drawn, unless it names a kind or the fault has none.
Specs by_kind(const FaultSpec& spec) {
  Specs specs;
  if (spec.kind.empty())
    for (const std::string& kind : make_fault(spec.plan())->drawn_kinds())
      specs.emplace_back(spec).kind = kind;
  return specs.empty() ? Specs{spec} : specs;
}

// In the simulator, `all` and `swarm` gain what only it can inject.
Specs parts_of(const std::string& nemesis, const RunOptions& options) {
  Specs specs = parse_nemesis(nemesis, options.nodes);
  if (options.simulated && !specs.empty() && specs.front().of_all)
    for (FaultSpec added : parse_nemesis(simulated_nemesis, options.nodes)) {
      added.of_all = true;
      added.swarm = specs.front().swarm;
      specs.push_back(std::move(added));
    }
  return specs;
}

std::string why_unmet(const FaultSpec& spec, const Cluster& cluster) {
  for (const Need need : make_fault(spec.plan())->needs())
    if (std::string why = cluster.why_not(need); !why.empty()) return why;
  return {};
}

std::vector<std::string> unobservable_situations(const LogPatterns& log) {
  std::vector<std::string> names;
  for (const auto& [name, pattern] : {std::pair{"snapshot-taken", log.snapshot_taken},
                                      {"snapshot-transfer", log.snapshot_transfer},
                                      {"snapshot-installed", log.snapshot_installed},
                                      {"log-truncated", log.log_truncated}})
    if (pattern.empty()) names.emplace_back(name);
  return names;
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

void add_kind(AvailableFaults& available, const FaultSpec& spec) {
  auto same = std::ranges::find(available.faults, spec.fault,
                                [](const auto& it) { return it.front().fault; });
  if (same == available.faults.end()) same = available.faults.emplace(same);
  same->push_back(spec);
}

// A target that the user has named must stay, so such a fault has no part.
Specs with_part(const Specs& specs, int FaultUses::*weight) {
  Specs chosen;
  for (const FaultSpec& spec : specs)
    if (spec.target.empty())
      chosen.insert(chosen.end(), static_cast<std::size_t>(uses_of(spec.plan()).*weight), spec);
  std::ranges::stable_sort(
      chosen, {}, [](const FaultSpec& it) { return effects_of(it.plan()).restarts_servers; });
  return chosen;
}

void assign_parts(AvailableFaults& available) {
  const Specs kinds = available.kinds();
  if (available.has_leader && available.nodes.size() > 2)
    available.deposing = with_part(kinds, &FaultUses::deposes);
  available.delaying = with_part(kinds, &FaultUses::delays);
  available.crashing = with_part(kinds, &FaultUses::crashes);
  available.failing = with_part(kinds, &FaultUses::fails_disk);
  available.replacing = with_part(kinds, &FaultUses::replaces_member);
  available.upkeep = with_part(kinds, &FaultUses::maintains);
  available.slowing = with_part(kinds, &FaultUses::slows);
  available.loads = with_part(available.helpers, &FaultUses::loads);
}

}  // namespace

void FaultLimits::add_asked(AvailableFaults& available, const std::string& nemesis) const {
  // A real machine that lacks something can be set up, so the user is told of it.
  const auto is_impossible = [&](const FaultSpec& it) {
    const FaultRecord plan{.fault = it.fault, .kind = it.kind};
    return !(options_.simulated ? why_impossible(plan, cluster_, system_)
                                : make_fault(plan)->why_not(system_, it.kind))
                .empty();
  };
  for (const FaultSpec& spec : parts_of(nemesis, options_)) {
    Specs kinds = is_scenario(spec) ? Specs{} : by_kind(spec);
    if (std::erase_if(kinds, is_impossible) == 0 || (kinds.empty() && !spec.of_all)) kinds = {spec};
    const bool is_unnamed = spec.of_all || options_.nemesis == usual_nemesis;
    if (!kinds.empty() && is_unnamed && uses_of(spec.plan()).is_dispensable &&
        !cluster_.is_existing())
      if (std::string why = why_unmet(spec, cluster_); !why.empty()) {
        available.dispensed[spec.fault] = std::move(why);
        continue;
      }
    std::ranges::copy(kinds, std::back_inserter(available.asked));
  }
}

void FaultLimits::add_drawn(AvailableFaults& available) const {
  const bool is_list =
      options_.is_given("nemesis") && options_.nemesis != "all" && options_.nemesis != "swarm";
  Specs specs = is_list ? parse_nemesis(options_.nemesis, options_.nodes) : Specs{};
  std::erase_if(specs, [&](const FaultSpec& it) {
    if (!is_scenario(it) || rounds::generated_round(it.kind) == nullptr) return false;
    available.named_rounds.push_back(it.kind);
    return true;
  });
  const bool names_rounds = !available.named_rounds.empty();
  available.are_faults_named = names_rounds ? !std::ranges::all_of(specs, is_scenario) : is_list;
  if (!available.are_faults_named)
    std::ranges::copy_if(all_faults(), std::back_inserter(specs), [](const FaultSpec& it) {
      return make_fault(it.plan())->in_all() || uses_of(it.plan()).in_searches;
    });
  if (!is_list) specs.push_back({.fault = std::string(scenario_class)});
  for (const FaultSpec& spec : specs) {
    if (is_scenario(spec)) {
      if (available.has_leader) add_scenarios(available, spec, *this);
      continue;
    }
    for (const FaultSpec& it : by_kind(spec)) {
      const FaultRecord plan{.fault = it.fault, .kind = it.kind};
      const FaultEffects effects = effects_of(plan);
      if (!why_not(plan) && !effects.writes_large_values &&
          (options_.simulated || !needs_piped_logs(plan)) &&
          (it.kind == spec.kind || !effects.corrupts_data))
        add_kind(available, it);
    }
  }
}

void FaultLimits::add_helpers(AvailableFaults& available) const {
  for (const FaultSpec& fault : all_faults())
    for (const FaultSpec& it : by_kind(fault)) {
      const FaultUses uses = uses_of(it.plan());
      const FaultEffects effects = effects_of(it.plan());
      const bool is_allowed = uses.helper == FaultUses::Helper::always ||
                              (uses.helper != FaultUses::Helper::no && !available.are_faults_named);
      if (is_allowed && !why_not(it.plan()) && available.nodes.size() >= uses.helper_min_nodes &&
          (has_registers_ || !uses.helper_needs_registers) &&
          (has_large_values_ || !effects.writes_large_values) &&
          (!available.faults.empty() || !effects.floods))
        available.helpers.push_back(it);
    }
  available.may_pause_clients = !options_.is_given("nemesis") && available.nodes.size() > 1 &&
                                std::ranges::any_of(available.helpers, [](const FaultSpec& it) {
                                  return effects_of(it.plan()).pauses_clients;
                                });
}

AvailableFaults FaultLimits::available(const std::string& nemesis) const {
  const SystemFacts facts = system_.facts();
  const bool may_check_recovery = checks_recovery();
  AvailableFaults available{.nodes = options_.nodes,
                            .unmet_needs = unmet_needs(cluster_),
                            .omitted_steps = optional_steps([&](const FaultRecord& step) {
                              return why_not(step) ||
                                     (demands_recovery(step) && !may_check_recovery);
                            }),
                            .unobservable = unobservable_situations(facts.log_patterns),
                            .has_leader = dynamic_cast<const HasPrimary*>(&system_) != nullptr,
                            .keeps_writes = system_.promise(true).level != Guaranteed::lost_writes,
                            .has_large_values = has_large_values_,
                            .restart_shortens_log = facts.drops_log_on_restart &&
                                                    !facts.log_patterns.snapshot_taken.empty(),
                            .may_delete = has_registers_ && contains(system_.speaks(), "delete"),
                            .batches_requests = system_.batches_requests(),
                            .roles = facts.roles,
                            .has_fine_events = cluster_.why_not(Need::stall_threads).empty(),
                            .reports_fsyncs = no_lossy_disks_.empty(),
                            .takes_snapshots = !contains(facts.lacks, "snapshots"),
                            .checks_recovery = may_check_recovery};
  available.nodes.resize(count_store_nodes(facts.roles, options_.nodes.size()));
  if (const auto* members = dynamic_cast<const HasMembership*>(&system_);
      members != nullptr && (members->starts_before_add() || members->can(MemberChange::learner)))
    available.fewest_voters = 1;
  add_asked(available, nemesis);
  add_drawn(available);
  add_helpers(available);
  assign_parts(available);
  for (const std::string& name : available.named_rounds)
    if (const std::string lacking = rounds::generated_round(name)->lacks(available);
        !lacking.empty())
      throw UsageError("--nemesis: scenario:" + name + " needs " + lacking + "; leave it out");
  return available;
}

}  // namespace clew
