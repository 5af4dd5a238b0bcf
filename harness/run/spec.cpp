#include "harness/run/spec.h"

#include <algorithm>

#include "harness/capabilities/simulated_faults.h"
#include "harness/checks/check.h"
#include "harness/fault_effects.h"
#include "harness/roles.h"
#include "harness/run/exam_planning.h"
#include "harness/run/operations.h"
#include "harness/run/run_schedule.h"
#include "harness/run/server_settings.h"
#include "harness/run/start_faults.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"
#include "nemesis/schedule/schedule.h"
#include "workloads/mixed_load.h"

namespace clew {
namespace {

// Whether --nemesis names such a fault itself, and not through `all` or `swarm`.
template <class Fits>
bool names_a_fault(const RunOptions& options, const Fits& fits) {
  const std::vector<FaultSpec> specs = parse_nemesis(options.nemesis, options.nodes);
  return std::any_of(specs.begin(), specs.end(),
                     [&](const FaultSpec& spec) { return !spec.of_all && fits(spec); });
}

bool skews_clocks_by_default(const RunOptions& options, const System& system) {
  return options.nemesis == usual_nemesis && !options.is_given("nemesis") &&
         !options.runs_already && options.time_limit >= shortest_with_scenarios &&
         !contains(system.facts().lacks, "skew-tolerance");
}

// One node has no links to cut, and no part in a scenario.
std::string nemesis_of(const RunOptions& options, const System& system) {
  const bool spares = !options.is_given("nemesis") && contains(system.facts().lacks, "persistence");
  const std::string clock = skews_clocks_by_default(options, system) ? ",clock" : "";
  if (count_store_nodes(system.facts().roles, options.nodes.size()) == 1 &&
      options.nemesis == usual_nemesis)
    return (spares ? "pause" : "kill,pause") + clock;
  std::string nemesis = options.nemesis + clock;
  if (options.simulated && nemesis == usual_nemesis && !options.is_given("nemesis"))
    nemesis += std::string(",") + simulated_nemesis;
  return spares ? replace_all(nemesis, "kill,", "") : nemesis;
}

// Each operation costs the simulator real time, and waiting costs it none. A schedule's triggers
// count on the usual load.
bool is_lightly_loaded(const RunOptions& options) {
  return options.simulated && options.schedule.empty();
}

void resolve_load(RunSpec& spec, const RunOptions& options, const System& system) {
  const Load usual = default_load(options, system);
  spec.concurrency = options.concurrency.value_or(usual.concurrency);
  spec.rate = options.rate.value_or(usual.rate);
  // In other workloads each client has a role of its own.
  spec.tunable = {.op_timeout = !options.is_given("op-timeout"),
                  .rate = !options.is_given("rate"),
                  .clients = !options.is_given("concurrency") && options.workload == "register"};
  spec.fitted_load = options.recorded_load;
  spec.burst_gap = options.burst_gap;
  if (!spec.burst_gap && is_lightly_loaded(options) && !options.is_given("rate"))
    spec.burst_gap = std::chrono::seconds(2);
  // A replay has values that nobody typed.
  const int clients = options.is_given("concurrency") ? usual.concurrency : spec.concurrency;
  if (clients != usual_clients_per_node * static_cast<int>(count_client_nodes(
                                              system.facts().roles, options.nodes.size())))
    spec.defaults["concurrency"] = std::to_string(clients);
  spec.defaults["rate"] =
      std::to_string(static_cast<int>(options.is_given("rate") ? usual.rate : spec.rate));

  spec.workload_options = options.workload_options;
  resolve_operations(spec, options, system);
  if (options.runs_already) need_harmless_workload(options.workload, spec.workload_options);
  if (!options.workload_options.all().contains("largest-value") ||
      !names_a_fault(options, [](const FaultSpec& fault) {
        return effects_of({.fault = fault.fault}).needs_small_values;
      }))
    return;
  spec.defaults["largest-value"] = "1";
  if (!options.is_given("largest-value")) spec.workload_options.set("largest-value", {"1"});
}

void resolve_checks(RunSpec& spec, const RunOptions& options, const System& system,
                    const Cluster& cluster) {
  const bool is_local = !options.over_ssh && !options.attach;
  const bool has_disks =
      is_local && !options.simulated && cluster.why_not(Need::lossy_disks).empty();
  const auto why_not = [&](const CheckOption& check, bool is_off,
                           const std::string& enable) -> std::optional<Untested> {
    if (check.needs_lab_disks && !has_disks)
      return {{check.subject, "they need the lab's faulty disks"}};
    if (!is_local) return {{check.subject, "clew sees them only in the local lab"}};
    if (is_off) return {{check.subject, "they were turned off", enable}};
    if (system.promise(true).level != Guaranteed::lost_writes) return std::nullopt;
    return {{check.subject, "the system does not promise durability", enable}};
  };
  for (const auto& [name, check] : check_options()) {
    const std::string choice = options.checks.contains(name) ? options.checks.at(name) : "auto";
    const std::string enable = "--" + name + " on";
    if (choice == "on" && !is_local)
      throw UsageError(enable + " needs the local lab; leave it out");
    if (choice != "on" && !spec.is_steered()) continue;
    if (const auto gap = why_not(check, choice == "off", enable); gap && choice != "on") {
      spec.untested.push_back(*gap);
    } else {
      spec.optional_checks.push_back(name);
      spec.checks_use_lossy_disks |= check.needs_lab_disks;
    }
  }
}

void resolve_disk_model(RunSpec& spec, const RunOptions& options) {
  const bool is_strict = options.disk_model == "posix";
  spec.disk_model = is_strict ? DiskModel::posix : DiskModel::ext4;
  if (is_strict && !spec.uses_lossy_disks())
    spec.warnings.emplace_back(
        "--disk-model posix had no effect: the run had no faulty disks; add --nemesis power-loss");
  if (!is_strict && spec.uses_lossy_disks())
    spec.untested.push_back({"a missing fsync of a folder",
                             "as on ext4, any fsync saved all creates, renames and unlinks",
                             "--disk-model posix"});
}

}  // namespace

bool RunOptions::is_given(std::string_view option) const {
  return std::any_of(given.begin(), given.end(), [&](std::string_view word) {
    return word.substr(0, word.find('=')).substr(2) == option;
  });
}

bool RunOptions::plays_scenarios_in_lab() const {
  return !over_ssh && schedule.empty() &&
         names_a_fault(*this, [](const FaultSpec& spec) { return spec.fault == scenario_class; });
}

// Scenarios slow the links down, and what they bring about lasts for one round trip: a few clients
// would all be waiting then. Only registers are checked as quickly with many clients as with few.
Load default_load(const RunOptions& options, const System& system) {
  constexpr int raised_clients = 75, most_per_node = 15, raised_rate = 3000, added_rate = 500;
  constexpr int light_rate = 40;
  const auto nodes =
      static_cast<int>(count_client_nodes(system.facts().roles, options.nodes.size()));
  const bool raised = !options.simulated && system.batches_requests() &&
                      options.plays_scenarios_in_lab() && options.workload == "register";
  int per_node = raised ? std::clamp(raised_clients / nodes, usual_clients_per_node, most_per_node)
                        : usual_clients_per_node;
  int rate = raised ? raised_rate : usual_rate;
  if (adds_operations(operations_of(options, system))) {  // On top, so that registers lose nothing.
    per_node += MixedLoad::added_clients(per_node);
    rate += added_rate;
  }
  if (is_lightly_loaded(options)) rate = light_rate;
  return {nodes * per_node, static_cast<double>(rate)};
}

RunSpec resolve_settings(const RunOptions& options, System& system, std::uint64_t seed) {
  RunSpec spec{.seed = seed,
               .time_limit = options.time_limit,
               .op_timeout = options.op_timeout,
               .fail_fast = options.fail_fast};
  spec.varies_triggers = options.varies_triggers;
  spec.has_start_faults = options.has_start_faults;
  spec.reseed = options.reseed;
  spec.runs_already = options.runs_already;
  resolve_load(spec, options, system);
  if (options.schedule.empty()) {
    spec.nemesis = spec.defaults["nemesis"] = nemesis_of(options, system);
  } else {
    spec.nemesis = "schedule " + std::filesystem::path(options.schedule).filename().string();
  }
  if (options.attach)
    spec.warnings.emplace_back(
        "it was running already, so only its responses were checked: no logs, leaders or replicas");
  spec.server_settings = choose_server_settings(system, options, seed);
  // Typing even the declared default of a randomized setting makes a different test.
  RunOptions untyped = options;
  untyped.given.clear();
  for (const ServerSetting& setting : randomized_settings(system, untyped))
    if (options.is_given(setting.option)) spec.defaults[setting.option] = "randomized";
  spec.defaults.merge(options_set_by(spec.server_settings, system));
  return spec;
}

RunSpec resolve(const RunOptions& options, System& system, const Cluster& cluster,
                std::uint64_t seed) {
  RunSpec spec = resolve_settings(options, system, seed);
  resolve_schedule(spec, options, system, cluster);
  if (options.has_start_faults && std::ranges::none_of(spec.schedule, is_in_first_start)) {
    std::vector<std::string> nodes = options.nodes;
    nodes.resize(count_store_nodes(system.facts().roles, nodes.size()));
    spec.schedule.insert(spec.schedule.begin(), draw_start_fault(nodes, system, seed));
  }
  RunOptions fitted = options;
  fitted.workload_options = spec.workload_options;
  spec.exam = plan_exam(fitted, options.schedule.empty() ? spec.nemesis : "", system, cluster);
  resolve_checks(spec, options, system, cluster);
  resolve_disk_model(spec, options);
  return spec;
}

}  // namespace clew
