#include "harness/run/run_schedule.h"

#include <algorithm>
#include <iterator>

#include "harness/fault_effects.h"
#include "harness/run/exam_planning.h"
#include "harness/run/fault_limits.h"
#include "harness/run/server_settings.h"
#include "harness/systems/described/described_system.h"
#include "harness/systems/servers.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"
#include "harness/verbs.h"
#include "nemesis/rounds/fit_steps.h"
#include "nemesis/rounds/round_kind.h"
#include "nemesis/schedule/optional_steps.h"
#include "nemesis/schedule/plan.h"
#include "nemesis/schedule/recovery_check.h"
#include "nemesis/schedule/scenarios.h"
#include "nemesis/schedule/schedule.h"
#include "nemesis/schedule/schedule_file.h"
#include "workloads/workload.h"

namespace clew {
namespace {

constexpr auto is_upgrade = [](const auto& fault) {
  return effects_of({.fault = fault.fault}).upgrades;
};

std::string upgrade_fault() {
  for (const auto& [name, entry] : FaultRegistry::instance().entries())
    if (effects_of({.fault = std::string(name)}).upgrades) return std::string(name);
  throw HarnessError("no fault upgrades a node");
}

// How many upgrades take every node through every version.
std::size_t upgrades_needed(const RunOptions& options, const System& system) {
  const auto* versions = dynamic_cast<const HasVersions*>(&system);
  const std::size_t steps = versions == nullptr ? 0 : versions->servers().steps().size();
  return steps < 2 ? 0 : (steps - 1) * options.nodes.size();
}

// Upgrades have their own pace, so that each node gets its turn whatever the other faults are.
// Takes them out of `specs`.
std::vector<FaultRecord> draw_upgrades(std::vector<FaultSpec>& specs, std::size_t count,
                                       const RunSpec& spec) {
  if (count == 0) return {};
  std::vector<FaultSpec> steps;
  std::copy_if(specs.begin(), specs.end(), std::back_inserter(steps), is_upgrade);
  if (steps.empty())
    steps.push_back({.fault = upgrade_fault(), .of_all = !specs.empty() && specs.front().of_all});
  std::erase_if(specs, is_upgrade);
  const Nanos turn = std::max<Nanos>(spec.time_limit / static_cast<std::int64_t>(count + 2),
                                     std::chrono::milliseconds(100));
  std::vector<FaultRecord> turns = draw_schedule(steps, spec.seed, spec.time_limit, turn);
  turns.resize(std::min(turns.size(), count));
  return turns;
}

// Whether a scenario would have cut the power, had the disks been able to lose writes.
bool misses_power_loss(const RunSpec& spec) {
  return !spec.names_scenarios || std::ranges::any_of(spec.scenarios, [](const std::string& name) {
    return std::ranges::any_of(scenario_at(name, name, {}), needs_lossy_disks);
  });
}

std::vector<std::string> named_scenarios(const std::vector<FaultSpec>& specs) {
  std::vector<std::string> names;
  for (const FaultSpec& it : specs)
    if (it.fault == scenario_class && !it.kind.empty() && !contains(names, it.kind) &&
        rounds::generated_round(it.kind) == nullptr && !is_experiment(it.kind))
      names.push_back(it.kind);
  return names;
}

RunOptions with_workload_of(const RunSpec& spec, RunOptions options) {
  options.workload_options = spec.workload_options;
  return options;
}

void warn_of_dispensed(RunSpec& spec, const rounds::AvailableFaults& available) {
  for (const auto& [fault, why] : available.dispensed) {
    const std::string topic = fault + " faults were not tested: ";
    if (std::ranges::none_of(spec.warnings, [&](const auto& it) { return it.starts_with(topic); }))
      spec.warnings.push_back(topic + why);
  }
}

// For a run that calibrates itself, and for its replay.
void close_loop(RunSpec& spec, const RunOptions& options, const System& system) {
  spec.nemesis_interval = options.nemesis_interval;
  spec.calibration = options.recorded_calibration;
  spec.calibrates_rate = !options.is_given("rate");
  spec.calibrates_timeouts = !options.is_given("read-timeout");
  spec.lifts_read_timeout =
      spec.calibrates_timeouts && options.system_options.all().contains("read-timeout");
  spec.restart_settings = per_node_settings(system, options);
}

void pace_by_rounds(RunSpec& spec, const RunOptions& options, const FaultLimits& limits) {
  spec.in_rounds = true;
  spec.nemesis_interval = options.nemesis_interval;
  spec.checks_recovery = limits.checks_recovery();
  // So a later round changes nothing before it.
  spec.scenarios_use_lossy_disks = options.simulated;
  std::erase_if(spec.schedule, is_recovery_check);  // The run makes its own.
}

// Returns whether the run has scenarios or generated rounds. A short one has only its other faults.
bool choose_scenarios(RunSpec& spec, const std::vector<FaultSpec>& specs,
                      const FaultLimits& limits) {
  const auto is_round = [](const FaultSpec& it) { return it.fault == scenario_class; };
  const auto is_all = [&](const FaultSpec& it) { return is_round(it) && it.kind.empty(); };
  const std::vector<std::string> named = named_scenarios(specs);
  for (const std::string& name : named)
    if (const std::optional<Untested> obstacle = limits.why_not_steps_of(name))
      throw EnvironmentError("scenario:" + name + " cannot be used here: " + obstacle->why +
                             (obstacle->enable.empty() ? "" : "; it needs " + obstacle->enable));
  if (std::ranges::any_of(specs, is_all) &&
      (spec.time_limit >= shortest_with_scenarios || std::ranges::all_of(specs, is_round))) {
    spec.scenarios = limits.playable();
    spec.unplayable_scenarios = limits.untested();
    if (std::ranges::any_of(spec.scenarios, is_regression))
      spec.untested.push_back({"regression scenarios", "each was written for a single bug",
                               "--nemesis scenario:NAME, or clew certify", gap_code::scenarios});
    return !spec.scenarios.empty();
  }
  spec.scenarios = named;
  spec.names_scenarios =
      std::ranges::any_of(specs, [&](const FaultSpec& it) { return is_round(it) && !is_all(it); });
  return spec.names_scenarios;
}

}  // namespace

void apply_limits_of_machines(RunSpec& spec, const RunOptions& options, const System& system,
                              const Cluster& cluster) {
  const RunOptions fitted = with_workload_of(spec, options);
  const rounds::AvailableFaults available =
      FaultLimits(fitted, system, cluster).available(spec.nemesis);
  rounds::fit_steps(spec.schedule, available);
  warn_of_dispensed(spec, available);
  if (spec.available_faults) spec.available_faults = available;
  spec.exam = plan_exam(fitted, spec.nemesis, system, cluster);
}

bool RunSpec::uses_lossy_disks() const {
  return scenarios_use_lossy_disks || checks_use_lossy_disks ||
         std::ranges::any_of(schedule, needs_lossy_disks) ||
         std::ranges::any_of(first_start, needs_lossy_disks);
}

std::vector<std::string> RunSpec::chosen_scenarios(bool with_recovery_checks) const {
  if (names_scenarios) return scenarios;
  std::vector<std::string> general = scenarios;
  std::erase_if(general, is_regression);
  return scenarios_to_play(general, with_recovery_checks);
}

void resolve_schedule(RunSpec& spec, const RunOptions& options, const System& system,
                      const Cluster& cluster) {
  std::vector<FaultRecord>& schedule = spec.schedule;
  const std::size_t upgrades = upgrades_needed(options, system);
  const RunOptions fitted = with_workload_of(spec, options);
  const FaultLimits limits(fitted, system, cluster);
  spec.described = is_toml_system(options.system);
  spec.waits_for_slow_system = !options.is_given("nemesis") && !options.is_given("schedule");
  // So a search can have patient clients, whatever timeout the file gives a read.
  spec.lifts_read_timeout = spec.described && options.simulated && options.is_given("op-timeout");
  if (options.recorded_calibration) close_loop(spec, options, system);
  if (options.is_given("initial-settings"))
    spec.restart_settings = per_node_settings(system, options);
  if (!options.schedule.empty()) {
    schedule = read_schedule(options.schedule, options.nodes);
    if (upgrades > 0 && std::none_of(schedule.begin(), schedule.end(), is_upgrade))
      throw UsageError(options.asked_system() + " is upgraded by a fault, and " + options.schedule +
                       " has no fault = \"upgrade\"");
    if (options.in_rounds) pace_by_rounds(spec, options, limits);
    return;
  }
  const rounds::AvailableFaults available = limits.available(spec.nemesis);
  warn_of_dispensed(spec, available);
  std::vector<FaultSpec> specs = available.asked;
  const std::vector<FaultRecord> turns = draw_upgrades(specs, upgrades, spec);
  const bool has_rounds = choose_scenarios(spec, specs, limits);
  schedule = draw_schedule(specs, spec.seed, spec.time_limit, options.nemesis_interval);
  if (has_rounds) schedule = draw_overlapping(specs, spec.seed, spec.time_limit);
  schedule.insert(schedule.end(), turns.begin(), turns.end());
  std::ranges::stable_sort(schedule, {}, &FaultRecord::planned);
  rounds::fit_steps(schedule, available);
  aim_at_roles(schedule, specs, system.facts().roles);
  if (!has_rounds) return;

  spec.available_faults = available;
  if (spec.generates_rounds() && options.over_ssh)
    throw UsageError("--nemesis: generated rounds need the lab or the simulator");
  spec.scenarios_use_lossy_disks = limits.no_lossy_disks().empty();
  spec.checks_recovery = limits.checks_recovery();
  close_loop(spec, options, system);
  if (!spec.scenarios_use_lossy_disks && misses_power_loss(spec))
    spec.warnings.push_back(
        "power loss was not tested, nodes were killed instead: " + limits.no_lossy_disks() +
        (options.over_ssh ? "; add --nemesis power-loss" : "; see clew doctor"));
}

}  // namespace clew
