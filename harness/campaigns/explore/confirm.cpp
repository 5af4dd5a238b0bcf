#include "harness/campaigns/explore/confirm.h"

#include <algorithm>

#include "harness/campaigns/explore/trial.h"

namespace clew::explore {

void confirm_in_lab(const Subject& subject, RunPlan plan, ExploredFinding& finding,
                    const std::stop_token& stop) {
  constexpr std::uint64_t lab_runs = 5;
  plan.options["cluster"] = "lab";
  for (const char* simulated : {"latency", "fsync-time"}) plan.options.erase(simulated);
  for (; finding.in_lab.tries < lab_runs; ++plan.seed) {
    const TrialResult trial = run_trial(subject, plan, Deadline::max(), stop);
    if (!trial.results) {
      finding.why_not_in_lab = trial.was_stopped ? "interrupted" : trial.error;
      return;
    }
    ++finding.in_lab.tries;
    if (std::ranges::count(causes_of(*trial.results), finding.cause) > 0) ++finding.in_lab.hits;
  }
}

}  // namespace clew::explore
