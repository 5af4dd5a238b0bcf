#include "harness/campaigns/explore/doubts.h"

#include <algorithm>

#include "checkers/oracles/oracle.h"
#include "reports/results/causes.h"
#include "reports/results/fingerprint.h"
#include "reports/results/waivers.h"

namespace clew::explore {

bool needs_confirmation(const Results& failure) {
  return std::ranges::none_of(violations(failure), [&](const Violation& it) {
    return waiver_of(failure, it) == nullptr &&
           (shows_wrong_data(failure, it) || it.anomaly == "says-corrupt" ||
            it.anomaly == "data-race");
  });
}

std::string doubt_after(const ChildRun& again, const Results& first) {
  if (again.outcome == ChildOutcome::failed) return {};
  if (again.outcome == ChildOutcome::passed)
    return "its command did not show this again: " + first.sentence;
  return again.results ? again.results->sentence
                       : "there was no time to confirm this: " + first.sentence;
}

std::string confirm_quickly(const Subject& subject, RunPlan plan, const Results& first,
                            Deadline deadline, const std::stop_token& stop) {
  // A stall gets true timers in any run, and with them from the start it would be another run.
  const bool is_stall = std::ranges::all_of(violations(first), [](const Violation& it) {
    const auto oracle = oracle_named(it.checker);
    return oracle && std::string_view(oracle->claim()) == claim_name::progress;
  });
  if (!is_stall) plan.options["true-timers"] = "true";
  const TrialResult again = run_trial(subject, plan, deadline, stop);
  if (repeats_failure(again, first)) return {};
  if (is_stall || !again.results) return doubt_after(again, first);
  return "one run with --true-timers did not show this, and there was no time for more: " +
         first.sentence;
}

}  // namespace clew::explore
