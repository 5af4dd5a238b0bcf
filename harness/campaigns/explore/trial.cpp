#include "harness/campaigns/explore/trial.h"

#include <algorithm>

#include "harness/campaigns/launcher/scratch.h"
#include "harness/campaigns/minimize/trial.h"
#include "harness/cli/shell.h"
#include "harness/cli/test_runs.h"
#include "harness/io/atomic_file.h"
#include "harness/io/regular_file.h"
#include "harness/ssh/agent/wire.h"
#include "harness/store/run_journals.h"
#include "harness/store/simulation_file.h"
#include "harness/store/sparse_file.h"
#include "harness/store/store.h"
#include "harness/util/exit_codes.h"
#include "harness/util/program_name.h"
#include "reports/results/causes.h"
#include "reports/results/waivers.h"

namespace clew::explore {
namespace {

namespace fs = std::filesystem;

// A failure that is stored runs again, and with true timers.
constexpr Nanos longest_stored_run = 3 * longest_simulation;

bool lacks_only_its_end(const Results& results) {
  return std::ranges::all_of(results.verdicts, [](const Verdict& it) {
    return it.outcome == Outcome::valid || it.cause.is(cause_code::incomplete_run) ||
           it.cause.is(cause_code::no_final_reads);
  });
}

// No link leads to a run whose load has not begun, but its servers' logs say why. Empty if there is
// none.
fs::path only_run_in(const fs::path& store) {
  std::error_code none;
  for (const fs::directory_entry& job : fs::directory_iterator(store, none))
    for (const fs::directory_entry& run : fs::directory_iterator(job, none)) return run;
  return {};
}

}  // namespace

RunRecord run_trial(const Subject& subject, const RunPlan& plan, Deadline deadline,
                    const std::stop_token& stop, sim::WatchedFiles* watched) {
  const auto scratch = std::make_shared<const CampaignScratch>();
  ChildCommand command = simulation_limits(deadline);
  if (!subject.test().simulated) {
    command.limit += plan.time_limit;
    command.time_to_save = ChildCommand{}.time_to_save;
  }
  const std::string file = scratch->path() / "watched", news = file + ".news";
  if (watched != nullptr && subject.test().simulated) {
    write_file_atomically(file, wire_bytes(*watched));
    command.words = {"--watched", file};
  }
  RunRecord trial = launch_plan(subject.test(), plan, scratch->path(), command, stop);
  if (trial.outcome == RunOutcome::unknown && trial.results &&
      was_ended_by_known_issue(*trial.results))
    trial.outcome = RunOutcome::passed;
  if (trial.outcome == RunOutcome::not_started)
    trial.folder = only_run_in(scratch->path() / "store");
  if (watched != nullptr) *watched = {};
  if (watched != nullptr && fs::exists(news))
    *watched = WireReader(read_file(news)).get<sim::WatchedFiles>();
  if (trial.results) trial.moments = moment_journal.read(trial.folder);
  if (const auto simulation = trial.results ? read_simulation_file(trial.folder) : std::nullopt)
    trial.calls = simulation->calls;
  if (trial.outcome != RunOutcome::passed) trial.files = scratch;
  return trial;
}

bool was_refused(const RunRecord& trial) {
  return trial.outcome == RunOutcome::not_started &&
         (trial.exit_code == exit_usage || trial.folder.empty());
}

rounds::Played played_in(const RunRecord& trial) {
  using Verdict = rounds::Played::Verdict;
  if (!trial.results || trial.outcome == RunOutcome::stopped) return {};
  rounds::Played played{trial.results->faults, trial.moments};
  if (trial.outcome == RunOutcome::passed) return played;
  played.verdict = trial.outcome == RunOutcome::failed ? Verdict::failed : Verdict::undecided;
  played.symptom = failure_of({}, *trial.results).symptom;
  return played;
}

void check_cut_off_trial(RunRecord& trial, const std::stop_token& stop) {
  constexpr Nanos longest_check = std::chrono::seconds(4),
                  longest_silence = std::chrono::seconds(10);
  if (trial.folder.empty() || trial.results) return;
  std::error_code none;
  const bool was_recording = fs::last_write_time(trial.folder / "history.jsonl", none) >
                             fs::file_time_type::clock::now() - longest_silence;
  launch_clew({.words = {"check", trial.folder.string()},
               .start_limit = longest_check,
               .time_to_save = Nanos{0}},
              stop);
  RunRecord checked = finished_run(exit_violation, trial.folder);
  if (!checked.results) return;
  trial.was_only_slow = was_recording && lacks_only_its_end(*checked.results);
  if (checked.results->exit_code != exit_violation) return;
  trial.outcome = RunOutcome::failed;
  trial.exit_code = exit_violation;
  trial.results = std::move(checked.results);
}

RunRecord run_and_store(const Subject& subject, const RunPlan& plan, const fs::path& schedule,
                        const std::stop_token& stop, Deadline deadline) {
  const TestArguments& test = subject.test();
  const std::string job = job_folder(test);
  RunCommand command = command_for(test, plan, schedule);
  command.set("store", test.store).set("name", job).set("ci", "none");
  return launch_clew({.words = command.arguments({"test"}),
                      .store = test.store,
                      .start_limit = longest_simulation,
                      .limit = longest_stored_run,
                      .deadline = deadline,
                      .time_to_save = Nanos{0}},
                     stop);
}

fs::path store_trial(const Subject& subject, const RunRecord& trial, const std::string& command,
                     const std::stop_token& stop) {
  const RunDir dir =
      RunDir::create(subject.test().store, job_folder(subject.test()), trial.folder.filename());
  fs::copy(trial.folder, dir.path(),
           fs::copy_options::recursive | fs::copy_options::copy_symlinks |
               fs::copy_options::skip_existing);
  make_sparse(dir.file("nodes"));
  fs::path folder =
      subject.test().store / dir.path().parent_path().filename() / dir.path().filename();
  if (!trial.results) return folder;
  RunInfo info = run_info_from_json(read_regular_file(dir.file("run.json")));
  info.repeat_command = command;
  write_file_atomically(dir.file("run.json"), run_info_to_json(info));
  Results results = *trial.results;
  results.repeat_command = command;
  results.check_command =
      shell_command({std::string(program_name()), "check", dir.path().string()});
  write_file_atomically(dir.file("results.json"), results_to_json(results));
  if (trial.outcome == RunOutcome::failed) dir.make_latest();
  launch_clew({.words = {"report", dir.path().string()}, .start_limit = longest_simulation}, stop);
  return folder;
}

std::string difference_of(const RunRecord& stored, const RunRecord* trial) {
  const auto again = stored.results ? read_simulation_file(stored.folder) : std::nullopt;
  if (!again) return {};
  const auto first = trial != nullptr ? read_simulation_file(trial->folder) : std::nullopt;
  return first && again->difference.empty() ? describe_difference(*first, *again)
                                            : again->difference;
}

bool repeats_failure(const RunRecord& run, const Results& first) {
  return run.outcome == RunOutcome::failed && run.results &&
         stands_for(identity_of(*run.results), identity_of(first));
}

}  // namespace clew::explore
