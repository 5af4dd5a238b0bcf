#include "harness/campaigns/explore/trial.h"

#include "harness/campaigns/launcher/scratch.h"
#include "harness/campaigns/minimize/trial.h"
#include "harness/cli/test_runs.h"
#include "reports/results/causes.h"

namespace clew::explore {
namespace {

namespace fs = std::filesystem;

// A failure that is stored runs again, and with true timers.
constexpr Nanos longest_stored_run = 3 * longest_simulation;

}  // namespace

TrialResult run_trial(const Subject& subject, const RunPlan& plan, Deadline deadline,
                      const std::stop_token& stop, bool with_features) {
  const CampaignScratch scratch;
  TrialResult trial{
      launch_plan(subject.test(), plan, scratch.path(), simulation_limits(deadline), stop)};
  if (with_features && trial.results) trial.features = features_of(*trial.results, trial.folder);
  return trial;
}

ChildRun run_and_store(const Subject& subject, const RunPlan& plan, const fs::path& schedule,
                       const std::stop_token& stop) {
  const TestArguments& test = subject.test();
  const std::string job = job_folder(test);
  RunCommand command = command_for(test, plan, schedule);
  command.set("store", test.store).set("name", job).set("ci", "none");
  return launch_clew({.words = command.arguments({"test"}),
                      .latest = fs::path(test.store) / job / "latest",
                      .start_limit = longest_simulation,
                      .limit = longest_stored_run,
                      .time_to_save = Nanos{0}},
                     stop);
}

bool repeats_failure(const ChildRun& run, const Results& first) {
  return run.outcome == ChildOutcome::failed && run.results &&
         stands_for(identity_of(*run.results), identity_of(first));
}

}  // namespace clew::explore
