#include "harness/campaigns/explore/confirm.h"

#include <algorithm>
#include <array>

#include "harness/campaigns/bugs/repetition.h"
#include "harness/campaigns/explore/trial.h"
#include "harness/cli/options/chosen_system.h"
#include "harness/cli/options/masked_options.h"
#include "harness/cli/preflight.h"
#include "harness/cli/shell.h"
#include "reports/results/causes.h"
#include "reports/results/defects.h"

namespace clew::explore {
namespace {

constexpr std::array simulator_options{"latency", "fsync-time", "start-faults", "true-timers"};

}  // namespace

void add_lab_command(const Subject& subject, const std::string& program, const RunPlan& plan,
                     const std::filesystem::path& schedule, ExploredFinding& finding) try {
  RunCommand command = command_for(subject.test(), plan, schedule);
  for (const char* option : simulator_options) command.erase({option});
  const TestArguments test = command.set("cluster", "lab").parse();
  const auto system = make_system(test);
  need_possible_faults(test, *system, resolve(test, *system, PlannedCluster(test), plan.seed));
  const auto words = command.arguments({program, "test"});
  finding.lab_command = shell_command(OptionMasker(shell_command(words)).words(words, test));
} catch (const std::runtime_error& error) {
  const std::string why = error.what();
  finding.why_not_in_lab = why.substr(0, why.find("; "));  // Without the advice for clew test.
}

void confirm_in_lab(RunLoop& loop, const Subject& subject, RunPlan plan, ExploredFinding& finding) {
  constexpr std::uint64_t lab_runs = 5;
  plan.options["cluster"] = "lab";
  for (const char* option : simulator_options) plan.options.erase(option);
  const auto is_hit = [&](const Results& it) { return fail_alike(finding.results, it); };
  Verification in_lab({}, lab_runs, Verification::Goal::rate);
  repeat(loop,
         {.seed_of = [&](std::uint64_t number) { return plan.seed + number; },
          .run = [&](std::uint64_t number, const std::stop_token& done) -> RunRecord {
            RunPlan own = plan;
            own.seed += number;
            return run_trial(subject, own, Deadline::max(), done);
          },
          .shows_bug =
              [&](const Results& it) {
                return is_hit(it) || std::ranges::any_of(later_failures(it), is_hit);
              },
          .on_run =
              [&](const RunRecord& run) {
                if (!run.results) finding.why_not_in_lab = run.message;
              }},
         in_lab);
  finding.in_lab = in_lab.reproduction().same;
  if (loop.interrupt() != 0)
    finding.why_not_in_lab = "interrupted";
  else if (finding.in_lab.tries == 0 && finding.why_not_in_lab.empty())
    finding.why_not_in_lab = "no run had a verdict";
}

}  // namespace clew::explore
