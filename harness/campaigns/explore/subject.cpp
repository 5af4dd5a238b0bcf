#include "harness/campaigns/explore/subject.h"

#include <algorithm>

#include "harness/cli/options/run_command.h"
#include "harness/cli/preflight.h"
#include "harness/cli/shell.h"
#include "harness/cli/test_runs.h"
#include "harness/error.h"
#include "harness/run/exam_planning.h"
#include "harness/run/fault_limits.h"
#include "harness/sim/simulation.h"
#include "harness/systems/described/described_system.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"
#include "nemesis/exam/experiment.h"
#include "nemesis/rounds/round_kind.h"
#include "nemesis/schedule/optional_steps.h"
#include "nemesis/targets.h"
#include "reports/wording.h"
#include "workloads/fit.h"

namespace clew::explore {
namespace {

using rounds::AvailableFaults;
using Words = std::vector<std::string>;

void refuse_options_of_single_runs(const TestArguments& test) {
  for (const char* option : {"schedule", "nemesis-interval", "test-count", "dry-run", "on-finish",
                             "keep", "keep-failures", "ci"})
    for (const OptionRow& row : test.rows)
      if (row.name == option && !row.values.empty())
        throw UsageError("--" + row.name + " is for clew test, not for a search; leave it out");
}

// In the simulator, unless it names the lab.
TestArguments parse_searched(Words words) {
  if (std::ranges::none_of(words, [](const std::string& word) {
        return word.starts_with("--") && RunCommand("", {word}).find("cluster") != nullptr;
      }))
    words.emplace_back("--cluster=sim");
  TestArguments test = parse_test(std::move(words));
  if (test.over_ssh || test.runs_already)
    throw UsageError("--cluster: a search runs in the simulator or in the lab; write sim or lab");
  return test;
}

AvailableFaults faults_for(const TestArguments& test, const System& system) {
  const PlannedCluster cluster(test);
  AvailableFaults available = FaultLimits(test, system, cluster).available(test.nemesis);
  if (available.faults.empty() && available.scenarios.empty())
    throw UsageError("--nemesis: a search needs faults that this cluster can have; leave it out");
  return available;
}

void need_simulator(const std::string& program) {
  if (const std::string why = sim::why_no_simulation(); !why.empty())
    throw EnvironmentError("cannot simulate here: " + why +
                           "; --cluster lab searches in real time");
  if (const std::string limits = sim::limits_without_namespaces(); !limits.empty())
    std::fprintf(stderr,
                 "clew: namespaces are not allowed here, so %s; %s doctor says how to get them\n",
                 limits.c_str(), program.c_str());
}

// It is written for a cluster in which two nodes are a minority.
bool aims_at_two_nodes(const std::string& scenario) {
  return std::ranges::any_of(required_steps(scenario), [](const FaultRecord& step) {
    const TargetParts target(step.target);
    return target.from.size() > 1 || target.to.size() > 1;
  });
}

}  // namespace

Subject::Subject(const Words& words, const Voice& voice)
    : program_(program_word(words)), test_(parse_searched(words)) {
  refuse_options_of_single_runs(test_);
  check_tests(test_, 0);
  if (test_.simulated) need_simulator(program_);
  system_ = prepared_system(test_, voice);
  sizes_.push_back({test_, faults_for(test_, *system_)});
  add_variants();
  // The time limit is of one run, and the experiments are spread over many.
  RunOptions whole = sizes_.front().test;
  whole.time_limit = shortest_full_exam;
  const AvailableFaults& available = sizes_.front().available;
  const std::string nemesis = !available.named_rounds.empty() ? ""
                              : available.are_faults_named    ? whole.nemesis
                                                              : "scenario,clock";
  exam_ = plan_exam(whole, nemesis, *system_, PlannedCluster(sizes_.front().test));
}

std::vector<std::string> Subject::required_faults() const {
  const AvailableFaults& available = sizes_.front().available;
  std::set<std::string> names;
  if (available.are_faults_named && available.named_rounds.empty() && available.scenarios.empty())
    for (const AvailableFaults::Faults& each : available.faults) names.insert(each[0].fault);
  for (const Experiment& it : experiments())
    if (it.is_quick && exam_.is_open(it.name)) names.insert(required_steps(it.name).front().fault);
  return {names.begin(), names.end()};
}

std::vector<Untested> Subject::impossible_rounds() const {
  const AvailableFaults& available = sizes_.back().available;
  std::vector<Untested> gaps;
  for (const rounds::RoundKind& kind : rounds::generated_rounds())
    if (const std::string lacking = kind.lacks(available); !lacking.empty())
      gaps.push_back({"rounds of the kind " + kind.name, "they need " + lacking,
                      is_open("nemesis") ? "" : "the default --nemesis"});
  return gaps;
}

// Nothing if the system, or an option that was given, does not go with it.
std::optional<Subject::Variant> Subject::variant_with(std::size_t nodes,
                                                      const std::string& workload) const try {
  RunCommand command(test_);
  if (nodes != test_.nodes.size()) command.set("nodes", std::to_string(nodes));
  const TestArguments test = command.set("workload", workload).parse();
  AvailableFaults available = faults_for(test, *system_);
  if (nodes < test_.nodes.size())
    std::erase_if(available.scenarios,
                  [&](const auto& it) { return nodes < 3 || aims_at_two_nodes(it); });
  if (available.faults.empty() && available.scenarios.empty()) return std::nullopt;
  return Variant{test, std::move(available)};
} catch (const UsageError&) { return std::nullopt; }

void Subject::add_variants() {
  const bool is_consensus = sizes_.front().available.has_leader && !system_->promise(true).weaker();
  for (const std::size_t nodes : {4U, 3U, 2U, 1U}) {
    if (nodes >= test_.nodes.size() || !is_open("nodes") || !is_open("nodes-file")) continue;
    if (nodes < 3 && (!is_consensus || !is_open("nemesis") || system_->facts().witnesses > 0))
      continue;
    std::vector<Variant>& variants = nodes < 3 ? tiny_ : sizes_;
    if (auto fewer = variant_with(nodes, test_.workload))
      variants.insert(variants.begin(), *std::move(fewer));
  }
  // A known bug would come back under another workload, and another name.
  if (!is_open("workload") || !is_consensus ||
      std::ranges::any_of(known_issues_for(test_), [&](const KnownIssue& it) {
        return it.text.empty() || it.fingerprint.find(test_.workload) != std::string::npos;
      }))
    return;
  for (const std::string& name : drawn_workloads(*system_))
    if (name != test_.workload)
      if (auto other = variant_with(sizes_.front().test.nodes.size(), name))
        workloads_.push_back(*std::move(other));
}

// The option that gives the plan a size or a workload that the system may not support.
std::string Subject::unusual_option(const RunPlan& plan) const {
  if (plan.options.contains("workload")) return "workload";
  const bool is_tiny = plan.options.contains("nodes") &&
                       plan.number("nodes") < std::ssize(sizes_.front().test.nodes);
  return is_tiny ? "nodes" : "";
}

bool Subject::has_started(const Variant& variant) const {
  if (variant.test.workload != test_.workload)
    return started_.contains({"workload", variant.test.workload});
  return variant.test.nodes.size() >= sizes_.front().test.nodes.size() ||
         started_.contains({"nodes", std::to_string(variant.test.nodes.size())});
}

bool Subject::may_be_unsupported(const RunPlan& plan) const {
  const std::string option = unusual_option(plan);
  return !option.empty() && !started_.contains({option, plan.options.at(option)});
}

std::optional<Untested> Subject::see_start(const RunPlan& plan, const RunRecord& run) {
  if (!may_be_unsupported(plan)) return std::nullopt;
  const std::string option = unusual_option(plan), value = plan.options.at(option);
  if (run.results) started_.emplace(option, value);
  if (run.outcome != RunOutcome::not_started) return std::nullopt;
  std::erase_if(option == "workload" ? workloads_ : tiny_, [&](const Variant& it) {
    return value ==
           (option == "workload" ? it.test.workload : std::to_string(it.test.nodes.size()));
  });
  return Untested{"--" + option + " " + value, "it did not start: " + run.message};
}

bool Subject::is_open(const std::string& option) const {
  if (option == "nodes" && test_.has_default_nodes) return true;
  if (option == "rate" && test_.has_default_rate) return true;
  const auto row = std::ranges::find(test_.rows, option, &OptionRow::name);
  return row != test_.rows.end() && row->values.empty();
}

void Subject::set(RunPlan& plan, const std::string& option, std::string value) const {
  if (is_open(option)) plan.options[option] = std::move(value);
}

std::string Subject::title() const {
  return title_of(test_.system) + " " + test_.workload +
         (is_open("nodes") ? "" : " --nodes " + std::to_string(test_.nodes.size())) +
         (is_open("nemesis") ? "" : " --nemesis " + test_.nemesis);
}

std::string Subject::command(const RunPlan& plan, const std::filesystem::path& schedule) const {
  return shell_command(plan_command(program_, test_, plan, schedule));
}

}  // namespace clew::explore
