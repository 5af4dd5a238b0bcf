#include "harness/campaigns/explore/confirm.h"

#include "harness/campaigns/explore/trial.h"
#include "reports/results/causes.h"

namespace clew::explore {

void confirm_in_lab(const Subject& subject, RunPlan plan, ExploredFinding& finding,
                    const std::stop_token& stop) {
  constexpr std::uint64_t lab_runs = 5;
  plan.options["cluster"] = "lab";
  for (const char* simulated : {"latency", "fsync-time", "start-faults"})
    plan.options.erase(simulated);
  for (; finding.in_lab.tries < lab_runs; ++plan.seed) {
    const TrialResult trial = run_trial(subject, plan, Deadline::max(), stop);
    if (const bool was_stopped = trial.outcome == ChildOutcome::stopped;
        was_stopped || !trial.results) {
      finding.why_not_in_lab = was_stopped ? "interrupted" : trial.message;
      return;
    }
    ++finding.in_lab.tries;
    if (fail_alike(finding.results, *trial.results)) ++finding.in_lab.hits;
  }
}

}  // namespace clew::explore
