#include "harness/campaigns/explore/confirm.h"

#include <algorithm>

#include "harness/campaigns/explore/trial.h"
#include "reports/results/causes.h"
#include "reports/results/later_failures.h"

namespace clew::explore {

void confirm_in_lab(const Subject& subject, RunPlan plan, ExploredFinding& finding,
                    const std::stop_token& stop) {
  constexpr std::uint64_t lab_runs = 5;
  plan.options["cluster"] = "lab";
  for (const char* simulated : {"latency", "fsync-time"}) plan.options.erase(simulated);
  for (; finding.in_lab.tries < lab_runs; ++plan.seed) {
    const TrialResult trial = run_trial(subject, plan, Deadline::max(), stop);
    if (const bool was_stopped = trial.outcome == ChildOutcome::stopped;
        was_stopped || !trial.results) {
      finding.why_not_in_lab = was_stopped ? "interrupted" : trial.message;
      return;
    }
    ++finding.in_lab.tries;
    const auto is_hit = [&](const Results& it) { return fail_alike(finding.results, it); };
    if (is_hit(*trial.results) || std::ranges::any_of(later_failures(*trial.results), is_hit))
      ++finding.in_lab.hits;
  }
}

}  // namespace clew::explore
