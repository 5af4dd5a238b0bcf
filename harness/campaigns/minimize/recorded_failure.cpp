#include "harness/campaigns/minimize/recorded_failure.h"

#include <algorithm>
#include <cmath>

#include "harness/checks/check.h"
#include "harness/cli/options/chosen_system.h"
#include "harness/cli/options/masked_options.h"
#include "harness/cli/shell.h"
#include "harness/error.h"
#include "harness/fault_state/round_step.h"
#include "harness/io/regular_file.h"
#include "harness/store/coverage_file.h"
#include "harness/systems/described/has_description.h"
#include "harness/util/exit_codes.h"
#include "harness/util/text.h"
#include "nemesis/schedule/schedule_file.h"
#include "reports/results/story.h"

namespace clew {
namespace {

namespace fs = std::filesystem;
using PlanOptions = std::map<std::string, std::string>;

Results results_of_failed_run(const fs::path& folder) {
  if (!fs::exists(folder / "results.json"))
    throw UsageError(folder.string() + " has no results.json; clew check writes it");
  Results results = results_from_json(read_regular_file(folder / "results.json"));
  if (results.exit_code != exit_violation)
    throw UsageError(folder.string() + " shows no violation (exit code " +
                     std::to_string(results.exit_code) + "); name a run that exited with 1");
  return results;
}

bool had_settings_redrawn(const fs::path& folder, const RunInfo& run) {
  return std::ranges::any_of(run.nodes, [&](const std::string& node) {
    return fs::exists(folder / "nodes" / node / "settings.txt");
  });
}

// The defaults of these depend on --nemesis, or were fitted to the system.
PlanOptions options_in_force(const RecordedFailure& run, const fs::path& folder) {
  const TestArguments& test = run.test;
  const std::optional<FittedLoad> load = read_coverage_file(folder).load;
  const auto& calibration = run.results.calibration;
  const auto timers = make_system(test)->facts().stock_timers;
  PlanOptions options{{"concurrency", std::to_string(load ? load->clients : run.info.concurrency)}};
  for (const auto& [option, value] : run.info.options) {
    if (option == "rate" && (calibration || load)) {
      options[option] = std::to_string(std::llround(calibration ? calibration->rate : load->rate));
    } else if (option == "read-timeout" && calibration && !test.is_given(option)) {
      options[option] = milliseconds_text(calibration->read_timeout);
    } else if (option == "op-timeout" && load) {
      options[option] = milliseconds_text(load->op_timeout);
    } else if (option == "rate" || option == "operations" ||
               (test.simulated && timers.contains(option))) {
      options[option] = value;
    }
  }
  if (const auto gap = resolve_settings(test, *make_system(test), run.info.seed).burst_gap)
    options["bursts"] = milliseconds_text(*gap);
  // Machines and running servers are as many as they are.
  if (!test.over_ssh && test.existing.empty() && !test.is_given("nodes-file") &&
      test.nodes.back() == "n" + std::to_string(test.nodes.size()) &&
      counted_roles(*make_system(test)).empty())
    options["nodes"] = std::to_string(test.nodes.size());
  if (!run.info.server_settings.empty())
    options["initial-settings"] = join(run.info.server_settings, " ");
  if (!had_settings_redrawn(folder, run.info)) options["server-settings"] = "default";
  for (const auto& [name, option] : check_options())
    if (std::ranges::count(run.results.findings, name, &RuledFinding::checker) > 0)
      options[name] = "on";
  return options;
}

// Of a run that its own command repeats exactly: the load, so that it can be varied.
PlanOptions given_load(const RecordedFailure& run) {
  PlanOptions options;
  if (run.test.concurrency && run.test.is_given("concurrency"))
    options["concurrency"] = std::to_string(*run.test.concurrency);
  for (const auto& [option, value] : run.info.options)
    if ((option == "rate" || option == "keys") && run.test.is_given(option))
      options[option] = value;
  return options;
}

}  // namespace

RecordedFailure::RecordedFailure(const fs::path& folder, const Whereabouts& servers,
                                 const Voice& voice)
    : info(read_run_info(folder)),
      results(results_of_failed_run(folder)),
      test(arguments_here(info, folder, servers, voice)) {
  OptionMasker(shell_command(info.argv)).mask_recorded(test);
  setting.is_deterministic = test.simulated;
  if (results.calibration && results.calibration->election > Nanos{0})
    setting.election = results.calibration->election;
  const bool is_exact = test.simulated && test.in_rounds;
  RunPlan plan{.seed = info.seed,
               .options = is_exact ? given_load(*this) : options_in_force(*this, folder),
               .time_limit = info.time_limit};
  if (test.in_rounds) plan.options["rounds"] = "true";
  if (test.varies_triggers) plan.options["vary-triggers"] = "true";
  if (const fs::path file = folder / "schedule.toml"; fs::exists(file))
    plan.schedule = read_schedule(file, test.nodes);
  // Otherwise the step stands for the option, and can be left out.
  if (test.has_start_faults && std::ranges::none_of(plan.schedule, is_in_first_start))
    plan.options["start-faults"] = "true";
  first = failure_of(plan, results);
}

ChildCommand RecordedFailure::limits(const RunPlan& plan, Deadline deadline) const {
  constexpr Nanos time_to_finish = std::chrono::seconds(8);
  if (test.simulated) return simulation_limits(deadline);
  // A cluster that has died gets a minute to recover. That is lost time, unless it is the failure.
  Nanos overrun = std::max(Nanos{0}, results.duration - info.time_limit);
  if (!counterexamples(results).empty()) overrun = std::min(overrun, time_to_finish);
  return {.limit = plan.time_limit + time_to_finish + overrun, .deadline = deadline};
}

}  // namespace clew
