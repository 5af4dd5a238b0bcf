#include "harness/campaigns/explore/palette.h"

#include <algorithm>

#include "harness/campaigns/explore/tuning.h"
#include "harness/cli/preflight.h"
#include "harness/error.h"
#include "harness/run/scenario_limits.h"
#include "harness/verbs.h"
#include "nemesis/schedule/optional_steps.h"
#include "nemesis/schedule/plan.h"
#include "nemesis/schedule/recovery_check.h"
#include "nemesis/schedule/scenarios.h"
#include "nemesis/schedule/schedule_file.h"
#include "workloads/workload.h"

namespace clew::explore {
namespace {

using IsPossible = std::function<bool(const FaultRecord&)>;

int weight_of(const std::string& fault) {
  const auto* listed = std::ranges::find(tuning::weights, fault, &tuning::Weight::fault);
  if (listed != tuning::weights.end()) return listed->weight;
  return make_fault({.fault = fault})->in_all() ? 1 : 0;
}

std::vector<FaultSpec> usual_specs() {
  std::vector<FaultSpec> specs{{.fault = std::string(scenario_class), .of_all = true}};
  for (const auto& [name, entry] : FaultRegistry::instance().entries())
    if (weight_of(std::string(name)) > 0)
      specs.push_back({.fault = std::string(name), .of_all = true});
  return specs;
}

void add_faults(Palette& palette, const FaultSpec& spec, const IsPossible& is_possible) {
  std::vector<std::string> kinds = make_fault({.fault = spec.fault})->drawn_kinds();
  if (kinds.empty() || !spec.kind.empty()) kinds = {spec.kind};
  for (const std::string& kind : kinds) {
    const FaultRecord plan{.fault = spec.fault, .kind = kind};
    if (!is_possible(plan) ||
        (spec.kind.empty() && !kind.empty() && effects_of(plan).corrupts_data))
      continue;
    auto same = std::ranges::find(palette.faults, spec.fault,
                                  [](const auto& it) { return it.specs.front().fault; });
    if (same == palette.faults.end())
      same = palette.faults.insert(same, {.weight = spec.of_all ? weight_of(spec.fault) : 1});
    same->specs.push_back({.fault = spec.fault, .kind = kind, .target = spec.target});
  }
}

void add_scenarios(Palette& palette, const FaultSpec& spec, const IsPossible& is_possible,
                   const ScenarioLimits& limits) {
  const std::vector<std::string> names =
      spec.kind.empty() ? scenarios_to_play(limits.playable(), false) : std::vector{spec.kind};
  for (const std::string& name : names) {
    const std::vector<FaultRecord> steps = required_steps(name);
    const auto floods = [](const FaultRecord& step) { return effects_of(step).floods; };
    if (std::ranges::all_of(steps, is_possible))
      palette.scenarios.push_back({name, spec.kind.empty() && std::ranges::any_of(steps, floods)});
  }
}

void add_proofs(Palette& palette, const IsPossible& is_possible) {
  for (const std::string part : tuning::proofs) {
    std::string text =
        "[[fault]]\non = { ack = 'any' }\nid = '" + part + "'\npart = '" + part + "'\n";
    if (part.starts_with("must-")) text += "target = '" + palette.nodes.front() + "'";
    const FaultRecord proof = parse_schedule(text, part, palette.nodes).front();
    if (is_possible(proof)) palette.proofs.push_back(proof);
  }
}

std::vector<std::string> logged_situations(const LogPatterns& log) {
  std::vector<std::string> names;
  for (const auto& [name, pattern] : {std::pair{"snapshot-taken", log.snapshot_taken},
                                      {"snapshot-transfer", log.snapshot_transfer},
                                      {"snapshot-installed", log.snapshot_installed},
                                      {"log-truncated", log.log_truncated}})
    if (!pattern.empty()) names.emplace_back(name);
  return names;
}

}  // namespace

Palette palette_for(const TestArguments& test, const System& system) {
  const PlannedCluster cluster(test);
  const auto workload = make_workload(test.workload, test.workload_options);
  const ScenarioLimits limits{test, system, "", changes(workload->verbs(), "release")};
  const IsPossible is_possible = [&](const FaultRecord& plan) {
    return why_impossible(plan, cluster, system).empty() && !limits.why_not(plan) &&
           !effects_of(plan).writes_large_values;
  };
  Palette palette{.nodes = test.nodes,
                  .omitted_steps = optional_steps(std::not_fn(is_possible)),
                  .has_leader = dynamic_cast<const HasPrimary*>(&system) != nullptr,
                  .may_pause_clients = !test.is_given("nemesis") && test.nodes.size() > 1 &&
                                       is_possible({.fault = "client-pause"}),
                  .situations = logged_situations(system.facts().log_patterns)};
  const bool is_named =
      test.is_given("nemesis") && test.nemesis != "all" && test.nemesis != "swarm";
  for (const FaultSpec& spec : is_named ? parse_nemesis(test.nemesis, test.nodes) : usual_specs()) {
    if (spec.fault != scenario_class)
      add_faults(palette, spec, is_possible);
    else if (palette.has_leader)
      add_scenarios(palette, spec, is_possible, limits);
  }
  if (!is_named && palette.has_leader && test.nodes.size() > 2) {
    add_proofs(palette, is_possible);
    const bool keeps_writes = system.promise(true).level != Guaranteed::lost_writes;
    for (const std::string& name : scenarios_to_play(limits.playable(), keeps_writes))
      if (!is_regression(name) &&
          std::ranges::all_of(required_steps(name), [&](const FaultRecord& step) {
            return why_impossible(step, cluster, system).empty();
          }))
        palette.steered_scenarios.push_back(name);
  }
  if (palette.faults.empty() && palette.scenarios.empty())
    throw UsageError("--nemesis: a search needs faults that this cluster can have; leave it out");
  return palette;
}

}  // namespace clew::explore
