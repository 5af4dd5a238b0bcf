#pragma once

#include <filesystem>
#include <memory>
#include <stop_token>

#include "harness/campaigns/explore/subject.h"
#include "harness/campaigns/launcher/launcher.h"
#include "harness/campaigns/launcher/scratch.h"
#include "harness/records/moment.h"
#include "harness/sim/function_watch.h"
#include "nemesis/rounds/source.h"

namespace clew::explore {

// No file outlives the result. What `watched` asks for is replaced by what the run has seen.
RunRecord run_trial(const Subject& subject, const RunPlan& plan, Deadline deadline,
                    const std::stop_token& stop, sim::WatchedFiles* watched = nullptr);

// Whether clew did not even try to start it, as for a fault that the system cannot have.
bool was_refused(const RunRecord& trial);

rounds::Played played_in(const RunRecord& trial);

// Checks what a trial had recorded when it was cut off. It has failed if that shows a violation,
// and was only slow if it was still recording, without a stall or an incident.
void check_cut_off_trial(RunRecord& trial, const std::stop_token& stop);

// As an ordinary run of clew test in the user's store. `schedule` has the plan's already.
RunRecord run_and_store(const Subject& subject, const RunPlan& plan,
                        const std::filesystem::path& schedule, const std::stop_token& stop,
                        Deadline deadline = Deadline::max());
// Where there is no time for that: copies a trial that did not pass there, and writes its reports
// if it has results. `command` repeats it. Returns the folder. Only a failure becomes the latest
// run.
std::filesystem::path store_trial(const Subject& subject, const RunRecord& trial,
                                  const std::string& command, const std::stop_token& stop);

// Where and why `stored` differs from its own second run, or from the trial that it repeats. Empty
// if they are identical.
std::string difference_of(const RunRecord& stored, const RunRecord* trial);

// Whether it failed, and can stand for the run that has `first` as its results.
bool repeats_failure(const RunRecord& run, const Results& first);

}  // namespace clew::explore
