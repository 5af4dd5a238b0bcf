#include "harness/run/exam_planning.h"

#include <algorithm>
#include <bit>
#include <utility>

#include "harness/error.h"
#include "harness/fault_effects.h"
#include "harness/fault_state/round_step.h"
#include "harness/roles.h"
#include "harness/run/fault_limits.h"
#include "harness/run/unclaimed.h"
#include "harness/systems/described/described_system.h"
#include "harness/systems/features.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"
#include "nemesis/election.h"
#include "nemesis/exam/experiment.h"
#include "nemesis/schedule/scenarios.h"

namespace clew {
namespace {

using Names = std::vector<std::string>;

// In a larger cluster there are too many minorities, so each node is in a few of them.
constexpr std::size_t most_nodes_for_all_minorities = 5;

Names minorities_of(const Names& nodes) {
  const std::size_t size = (nodes.size() - 1) / 2;
  Names minorities;
  const auto add = [&](const auto& has) {
    Names members;
    for (std::size_t i = 0; i < nodes.size(); ++i)
      if (has(i)) members.push_back(nodes[i]);
    minorities.push_back(join(members, "+"));
  };
  if (nodes.size() > most_nodes_for_all_minorities) {
    for (std::size_t first = 0; first < nodes.size(); ++first)
      add([&](std::size_t i) { return (i + nodes.size() - first) % nodes.size() < size; });
    return minorities;
  }
  for (unsigned set = 1; set < 1U << nodes.size(); ++set)
    if (std::cmp_equal(std::popcount(set), size))
      add([set](std::size_t i) { return (set >> i & 1U) != 0; });
  return minorities;
}

class ExamPlanner {
 public:
  ExamPlanner(const RunOptions& options, const std::string& nemesis, const System& system,
              const Cluster& cluster)
      : options_(options),
        system_(system),
        limits_(options, system, cluster),
        asked_(parse_nemesis(nemesis, options.nodes)) {}

  ExamPlan plan() {
    ExamPlan plan{.unclaimed = unclaimed(facts_.lacks, not_durable_),
                  .is_binding = is_full_length() || names_experiments()};
    for (const Experiment& experiment : experiments()) {
      ExamPlan::Entry entry = entry_of(experiment);
      std::erase_if(entry.result.claims,
                    [&](const auto& it) { return plan.unclaimed.contains(it); });
      const bool applies = is_for_system(experiment) && !entry.result.claims.empty();
      std::optional<Untested> obstacle = Untested{.why = "it is not for this system"};
      if (applies) obstacle = obstacle_to(experiment, entry);
      if (obstacle && is_named(experiment))
        throw EnvironmentError("scenario:" + experiment.name +
                               " cannot be used here: " + obstacle->why +
                               (obstacle->enable.empty() ? "" : "; it needs " + obstacle->enable));
      if (obstacle) {
        entry.result.status = ExperimentResult::Status::left_out;
        entry.result.why = obstacle->why;
        entry.result.enable = obstacle->enable;
      }
      if (applies) plan.entries.push_back(std::move(entry));
    }
    return plan;
  }

 private:
  bool lacks(const char* feature) const { return contains(facts_.lacks, feature); }
  bool is_full_length() const { return options_.time_limit >= shortest_full_exam; }

  // ---- What the system must pass

  // The nodes that the system must do without, one at a time.
  Names spare_nodes(bool only_leading) const {
    Names spare;
    for (int id = 1; const std::string& node : options_.nodes) {
      const NodeRole* role = role_of(facts_.roles, id++);
      if (role == nullptr ? options_.nodes.size() > 2
                          : !role->is_sidecar && role->count > role->quorum &&
                                (!role->has_clients || client_nodes_ > 1) &&
                                (!only_leading || role == leading_role(facts_.roles)))
        spare.push_back(node);
    }
    return spare;
  }

  bool has(const std::string& need) const {
    if (need == "known-leader") return has_leader_;
    if (need == "durability") return not_durable_.empty();
    if (need == "failover") return !lacks("failover") && !spare_nodes(has_leader_).empty();
    if (contains(feature_names(), need)) return !lacks(need.c_str());
    if (need != "votes") throw HarnessError("an experiment needs the unknown feature " + need);
    // Any majority has all acknowledged writes, and elects one of its nodes by itself.
    return has("leader") && has("failover") && has("majority-elections") &&
           has_equal_nodes(facts_.roles) && (!has_leader_ || why_no_elections(system_).empty()) &&
           facts_.witnesses == 0 && !facts_.leader_holds_no_data &&
           system_.promise(false).level != Guaranteed::lost_writes &&
           dynamic_cast<const HasManualRecovery*>(&system_) == nullptr;
  }

  bool is_for_system(const Experiment& experiment) const {
    const auto needs_peers = [&](const FaultRecord& step) {
      return effects_of(step).only_cuts_links &&
             count_store_nodes(facts_.roles, options_.nodes.size()) < 2;
    };
    return std::ranges::all_of(experiment.needs, [this](const auto& it) { return has(it); }) &&
           (experiment.unless.empty() || !is_for_system(experiment_named(experiment.unless))) &&
           !targets_of(experiment).empty() &&
           std::ranges::none_of(scenario_at(experiment.name, experiment.name, {}), needs_peers);
  }

  Names targets_of(const Experiment& experiment) const {
    const std::string& each = experiment.each;
    if (each.empty()) return {""};
    if (each == "leader") return has_leader_ ? Names{"leader"} : spare_nodes(false);
    if (each == "minority") {
      const bool any_majority_serves =
          has_equal_nodes(facts_.roles) && !has_groups(system_) && has("leader");
      return any_majority_serves ? minorities_of(spare_nodes(false)) : spare_nodes(false);
    }
    Names targets;
    const NodeRole* leading = leading_role(facts_.roles);
    for (const NodeRole& role : facts_.roles) {
      if (&role == leading || role.is_sidecar) continue;
      if (each == "other-role") targets.push_back("all@" + leading->name + "<->all@" + role.name);
      if (each == "role-leader" && role.has_leader) targets.push_back("leader@" + role.name);
    }
    return targets;
  }

  ExamPlan::Entry entry_of(const Experiment& experiment) const {
    const bool is_small = count_leading_nodes(facts_.roles, options_.nodes.size()) < 5;
    ExamPlan::Entry entry{.result = {.name = experiment.name, .claims = experiment.claims},
                          .is_for_each_group = experiment.each == "leader" && has_groups(system_)};
    if (is_for_system(experiment)) entry.targets = targets_of(experiment);
    if (options_.schedule.empty())
      entry.times = std::max(experiment.times, is_small ? experiment.times_in_small_cluster : 1);
    entry.result.cases = entry.targets.size();
    return entry;
  }

  // ---- What this run can play

  bool is_named(const Experiment& experiment) const {
    return std::ranges::any_of(asked_, [&](const FaultSpec& it) {
      return it.fault == scenario_class && it.kind == experiment.name;
    });
  }
  bool names_experiments() const {
    return std::ranges::any_of(experiments(), [this](const auto& it) { return is_named(it); });
  }

  // As for scenarios, a short run with other faults plays only those.
  bool has_all_scenarios() const {
    const auto is_round = [](const FaultSpec& it) { return it.fault == scenario_class; };
    return std::ranges::any_of(asked_,
                               [&](const auto& it) { return is_round(it) && it.kind.empty(); }) &&
           (options_.time_limit >= shortest_with_scenarios ||
            std::ranges::all_of(asked_, is_round));
  }

  static bool is_fault(const FaultRecord& step) {
    const FaultEffects effects = effects_of(step);
    return !effects.observes_only || !effects.clients_only;
  }

  bool is_allowed(const FaultRecord& step) const {
    const FaultEffects effects = effects_of(step);
    const bool is_asked = std::ranges::any_of(asked_, [&](const FaultSpec& it) {
      return it.fault == step.fault && !it.of_all && (it.kind.empty() || it.kind == step.kind) &&
             (it.target.empty() || it.target == step.target);
    });
    if (!is_fault(step)) return true;
    return has_all_scenarios() ? is_asked || !effects.clock_skew : is_asked && is_full_length();
  }

  // Also notes the optional steps that it must do without.
  std::optional<Untested> obstacle_to(const Experiment& experiment, ExamPlan::Entry& entry) const {
    const std::string& claim = experiment.claims.front();
    if (contains(optional_claim_names(), claim) && !contains(facts_.claims, claim)) {
      Untested gap{.why = "the system does not make this claim"};
      if (is_toml_system(options_.system)) gap.enable = "[facts] claims = [\"" + claim + "\"]";
      return gap;
    }
    const Names optional = scenario_traits(experiment.name).optional;
    std::vector<FaultRecord> steps = scenario_at(experiment.name, experiment.name, {});
    if (!entry.targets.front().empty()) steps.front().target = entry.targets.front();
    if (!has_leader_ && !contains(experiment.needs, "votes")) aim_at_no_leader(steps, {});
    std::optional<Untested> unasked;
    if (!has_all_scenarios() && !is_named(experiment) &&
        std::ranges::none_of(steps,
                             [this](const auto& it) { return is_fault(it) && is_allowed(it); }))
      unasked = why_not_asked();
    for (const FaultRecord& step : steps) {
      const std::optional<Untested> obstacle = limits_.why_not(step);
      if (!obstacle && (is_allowed(step) || is_named(experiment))) continue;
      if (contains(optional, step_of(step).step))
        entry.omitted_steps.push_back(step.id);
      else if (obstacle)
        return obstacle;
      else
        unasked = why_not_asked();
    }
    if (!unasked && contains(experiment.needs, "failover") &&
        std::cmp_less(options_.concurrency.value_or(client_nodes_), client_nodes_))
      return Untested{.why = "some nodes have no client", .enable = "a higher --concurrency"};
    return unasked;
  }

  Untested why_not_asked() const {
    if (!options_.schedule.empty())
      return {.why = "the schedule does not have it", .enable = "a run without --schedule"};
    if (options_.is_given("nemesis"))
      return {.why = "--nemesis leaves it out", .enable = "the default --nemesis"};
    return {.why = "the run is too short for it", .enable = "the default --time-limit"};
  }

  const RunOptions& options_;
  const System& system_;
  const SystemFacts facts_ = system_.facts();
  const std::string not_durable_ = why_not_durable(system_);
  const bool has_leader_ = dynamic_cast<const HasPrimary*>(&system_) != nullptr;
  const int client_nodes_ =
      static_cast<int>(count_client_nodes(facts_.roles, options_.nodes.size()));
  const FaultLimits limits_;
  const std::vector<FaultSpec> asked_;
};

}  // namespace

ExamPlan plan_exam(const RunOptions& options, const std::string& nemesis, const System& system,
                   const Cluster& cluster) {
  return ExamPlanner(options, nemesis, system, cluster).plan();
}

}  // namespace clew
